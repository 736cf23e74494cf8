package simrun;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads the project. Each client has its own copy of each class, and so of its static fields. Only the large
 * libraries in SHARED are loaded once, because that takes seconds; see {@link Statics} for their state.
 */
public final class ClassPath {
    /** The Redis clients, the frameworks around them, and the libraries whose types appear in their APIs. */
    private static final List<String> SHARED = List.of(
        "org.redisson.", "io.lettuce.", "redis.clients.", "io.netty.", "reactor.", "io.reactivex.", "org.reactivestreams.",
        "org.springframework.", "org.aopalliance.", "org.aspectj.", "jakarta.", "javax.", "kotlin.", "kotlinx.", "org.jspecify.",
        "org.apache.commons.pool2.", "org.apache.commons.logging.", "org.slf4j.", "ch.qos.", "org.apache.logging.", "io.micrometer.",
        "com.fasterxml.", "tools.jackson.", "com.google.gson.", "org.json.", "org.yaml.", "com.esotericsoftware.", "org.objenesis.",
        "net.bytebuddy.", "jodd.", "org.joda.", "org.jboss.", "io.github.resilience4j.");
    private static final List<String> SOURCE_ROOTS = List.of("src/main/java", "src/main/kotlin", "src/main/groovy");

    private record ClassFile(byte[] bytes, ProtectionDomain domain, String sourceFolder, boolean isOfAdapter) { }

    private static final Map<String, Optional<ClassFile>> FILES = new ConcurrentHashMap<>(); // of the classes that are not shared
    private static final Map<String, Optional<String>> LOCK_FOLDERS = new ConcurrentHashMap<>();
    private static URLClassLoader shared;
    private static Path adapterClasses;
    private static Path adapterFolder;

    /** The loader of one client. */
    public static final class ClientLoader extends ClassLoader {
        ClientLoader() {
            super(shared);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            ClassFile file = name.startsWith("java.") ? null : FILES.computeIfAbsent(name, ClassPath::read).orElse(null);
            if (file != null && file.isOfAdapter) { // the project's assert statements stay off, as in production
                setClassAssertionStatus(name, true);
            }
            return file == null ? shared.loadClass(name) : defineClass(name, file.bytes, 0, file.bytes.length, file.domain);
        }
    }

    private ClassPath() { }

    /** Opens a class path. Its first entry has the classes of the adapter. */
    static void open(List<Path> entries, Path adapter) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        shared = new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
        adapterClasses = entries.get(0);
        adapterFolder = adapter.getParent();
    }

    static ClassLoader newClientLoader() {
        return new ClientLoader();
    }

    /** Replaces the JVM's own loader, which does not know the project. */
    public static ClassLoader getSystemClassLoader() {
        Task t = Scheduler.me();
        return t == null ? ClassLoader.getSystemClassLoader() : t.client.loader;
    }

    /** Is like {@link #getSystemClassLoader}. */
    public static URL getSystemResource(String name) {
        return shared.getResource(name);
    }

    /** Is like {@link #getSystemClassLoader}. */
    public static InputStream getSystemResourceAsStream(String name) {
        return shared.getResourceAsStream(name);
    }

    /** Returns the file of a class whose name has slashes. It is null for the JDK and for generated classes. */
    public static byte[] classFile(String type) {
        URL url = shared.findResource(type + ".class");
        try (InputStream in = url == null ? null : url.openStream()) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns where the source of a class is, with a final slash. It is null for the JDK and for shared libraries. */
    static String sourceFolder(String type) {
        Optional<ClassFile> file = FILES.get(type);
        return file == null || file.isEmpty() ? null : file.get().sourceFolder;
    }

    /** Is {@link #sourceFolder} for a lock in a shared library. It is null for the rest of that library, which is a Redis client. */
    static String lockFolder(String type) {
        return type.contains("Lock") ? LOCK_FOLDERS.computeIfAbsent(type, ClassPath::findInJar).orElse(null) : null;
    }

    private static Optional<String> findInJar(String type) {
        String name = type.replace('.', '/') + ".class";
        return Optional.ofNullable(shared.findResource(name)).map(URL::getPath).filter(path -> path.contains("!/")).map(path -> {
            String jar = path.substring(0, path.indexOf("!/"));
            return jar.substring(jar.lastIndexOf('/') + 1) + "/" + name.substring(0, name.lastIndexOf('/') + 1);
        });
    }

    private static Optional<ClassFile> read(String type) {
        String name = type.replace('.', '/') + ".class";
        URL url = shared.findResource(name);
        boolean isInJar = url != null && url.getProtocol().equals("jar");
        // A project may put a class of its own into a library's package.
        if (url == null || isInJar && SHARED.stream().anyMatch(type::startsWith) || ClassLoader.getPlatformClassLoader().getResource(name) != null) {
            return Optional.empty();
        }
        try (InputStream in = url.openStream()) {
            String packagePath = name.substring(0, name.lastIndexOf('/') + 1);
            Path entry = entryOf(url, name);
            String folder = isInJar ? entry.getFileName() + "/" + packagePath : findSources(entry, packagePath);
            CodeSource source = new CodeSource(entry.toUri().toURL(), (Certificate[]) null);
            return Optional.of(new ClassFile(in.readAllBytes(), new ProtectionDomain(source, null), folder, !isInJar && entry.equals(adapterClasses)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the folder or the jar that has a class. */
    private static Path entryOf(URL url, String name) throws URISyntaxException {
        if (url.getProtocol().equals("jar")) {
            return Path.of(new java.net.URI(url.getPath().substring(0, url.getPath().indexOf("!/"))));
        }
        Path entry = Path.of(url.toURI());
        for (int depth = name.split("/").length; depth > 0; depth--) {
            entry = entry.getParent();
        }
        return entry;
    }

    /** Looks for a package's sources above its classes, where Maven and Gradle keep them. */
    private static String findSources(Path classes, String packagePath) {
        if (classes.equals(adapterClasses)) {
            Path nested = adapterFolder.resolve(packagePath);
            return (Files.isDirectory(nested) ? nested : adapterFolder) + "/";
        }
        for (Path module = classes; module != null; module = module.getParent()) {
            for (String root : SOURCE_ROOTS) {
                Path folder = module.resolve(root).resolve(packagePath);
                if (Files.isDirectory(folder)) {
                    return folder + "/";
                }
            }
        }
        return classes.resolve(packagePath) + "/";
    }
}
