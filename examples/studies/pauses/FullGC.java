import java.util.HashMap;

/**
 * Measures full collections of a heap that holds a large cache, as an input for simrun risk. A full collection
 * stops every thread. Run: java -Xms4g -Xmx4g -XX:+UseG1GC FullGC.java
 */
public class FullGC {
    static final HashMap<Integer, byte[]> cache = new HashMap<>();

    public static void main(String[] args) {
        final int entries = 10_000_000, rounds = 5;
        for (int i = 0; i < entries; i++) {
            cache.put(i, new byte[128]);
        }
        for (int round = 0; round < rounds; round++) {
            for (int i = round; i < entries; i += rounds) { // holes make the collector move objects
                cache.put(i, new byte[128]);
            }
            long began = System.nanoTime();
            System.gc();
            long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            System.out.printf("%d ms, %d MB live%n", (System.nanoTime() - began) / 1_000_000, used >> 20);
        }
    }
}
