package simrun;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and writes simrun's messages. The JDK has no parser, and a library could clash with the project's. */
final class Json {
    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** Reads an object as Go writes it, without spaces. */
    static Map<String, Object> read(String text) {
        return object(new Json(text).value());
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> object(Object value) {
        return (Map<String, Object>) value;
    }

    static long number(Map<String, Object> message, String field) {
        return ((Number) message.getOrDefault(field, 0)).longValue();
    }

    static int integer(Map<String, Object> message, String field) {
        return (int) number(message, field);
    }

    /** Reads a field in milliseconds. */
    static Duration duration(Map<String, Object> message, String field) {
        return Duration.ofNanos(Math.round(((Number) message.getOrDefault(field, 0)).doubleValue() * 1e6));
    }

    private Object value() {
        switch (text.charAt(at++)) {
            case '{':
                Map<String, Object> fields = new HashMap<>();
                while (continues('}')) {
                    String name = (String) value();
                    at++; // the colon
                    fields.put(name, value());
                }
                return fields;
            case '[':
                List<Object> items = new ArrayList<>();
                while (continues(']')) {
                    items.add(value());
                }
                return items;
            case '"':
                return string();
            default:
                return word();
        }
    }

    private boolean continues(char end) {
        char next = text.charAt(at);
        if (next == ',' || next == end) {
            at++;
        }
        return next != end;
    }

    private String string() {
        StringBuilder read = new StringBuilder();
        for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
            if (c != '\\') {
                read.append(c);
            } else if (text.charAt(at) == 'u') {
                read.append((char) Integer.parseInt(text, at + 1, at + 5, 16));
                at += 5;
            } else {
                read.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
            }
        }
        return read.toString();
    }

    private Object word() {
        int start = at - 1;
        while (",]}".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        String word = text.substring(start, at);
        return switch (word) {
            case "null" -> null;
            case "true", "false" -> Boolean.valueOf(word);
            default -> word.contains(".") || word.contains("e") ? (Object) Double.valueOf(word) : (Object) Long.valueOf(word);
        };
    }

    /** Writes a value in ASCII. Bytes become base64, and a duration becomes milliseconds. */
    static void write(StringBuilder out, Object value) {
        if (value instanceof Map<?, ?> fields) {
            out.append('{');
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                quote(out, String.valueOf(field.getKey()));
                write(out.append(':'), field.getValue());
                out.append(',');
            }
            close(out, '}');
        } else if (value instanceof Collection<?> items) {
            out.append('[');
            for (Object item : items) {
                write(out, item);
                out.append(',');
            }
            close(out, ']');
        } else if (value instanceof byte[] bytes) {
            out.append('"').append(Base64.getEncoder().encodeToString(bytes)).append('"');
        } else if (value instanceof Duration duration) {
            out.append('"').append(duration.toMillis()).append("ms\"");
        } else if (value == null || value instanceof Number || value instanceof Boolean) {
            out.append(value);
        } else {
            quote(out, value.toString());
        }
    }

    private static void close(StringBuilder out, char end) {
        if (out.charAt(out.length() - 1) == ',') {
            out.setLength(out.length() - 1);
        }
        out.append(end);
    }

    private static void quote(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                out.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
