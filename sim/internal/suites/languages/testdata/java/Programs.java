import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Small programs whose events have one possible order, however slow the machine is. */
final class Programs {
    private static final long SHORT = 10;
    private static final long LONG = 600_000;
    private static final List<Object> EVENTS = Collections.synchronizedList(new ArrayList<>());

    private interface Action {
        void run() throws Exception;
    }

    private Programs() { }

    public static void main(String[] arguments) throws Exception {
        System.out.println(events());
    }

    static String events() throws Exception {
        monitors();
        waitSets();
        interrupts();
        threads();
        timeouts();
        executors();
        futures();
        timers();
        clocks();
        generators();
        loaders();
        virtualThreads();
        return EVENTS.toString();
    }

    private static void note(Object event) {
        EVENTS.add(event);
    }

    private static void result(Callable<?> code) {
        try {
            note(code.call());
        } catch (Exception e) {
            note((e instanceof ExecutionException ? e.getCause() : e).getClass().getSimpleName());
        }
    }

    private static void outcome(Action action) {
        result(() -> {
            action.run();
            return "ok";
        });
    }

    private static Thread start(Action action) {
        Thread thread = new Thread(() -> outcome(action));
        thread.start();
        return thread;
    }

    private static void awaitState(Thread thread, Thread.State state) throws InterruptedException {
        while (thread.getState() != state) {
            Thread.sleep(1);
        }
    }

    private static synchronized void throwInMonitor() {
        throw new ArithmeticException();
    }

    private static void monitors() throws InterruptedException {
        Object monitor = new Object();
        outcome(() -> monitor.wait());
        outcome(monitor::notify);
        outcome(Programs::throwInMonitor);
        note(Thread.holdsLock(Programs.class));
        Thread rival;
        synchronized (monitor) {
            outcome(monitor::notifyAll);
            outcome(() -> monitor.wait(-1));
            outcome(() -> monitor.wait(0, -1));
            outcome(() -> MILLISECONDS.timedWait(monitor, SHORT));
            synchronized (monitor) {
                rival = start(() -> {
                    synchronized (monitor) {
                        note("entered");
                    }
                });
            }
            awaitState(rival, Thread.State.BLOCKED);
            rival.interrupt();
            rival.join(SHORT);
            note(Thread.holdsLock(monitor));
        }
        rival.join();
    }

    private static void waitSets() throws InterruptedException {
        List<String> box = new ArrayList<>();
        Thread taker = start(() -> {
            synchronized (box) {
                synchronized (box) { // the wait gives up both entries
                    while (box.isEmpty()) {
                        box.wait();
                    }
                }
                note(Thread.holdsLock(box));
            }
        });
        awaitState(taker, Thread.State.WAITING);
        synchronized (box) {
            box.add("full");
            Runnable signal = box::notify;
            signal.run();
            taker.join(SHORT);
            note("notified");
        }
        taker.join();
    }

    private static void interrupts() throws InterruptedException {
        Object monitor = new Object();
        Action wait = () -> {
            synchronized (monitor) {
                monitor.wait(LONG);
            }
        };
        Thread main = Thread.currentThread();
        for (Action action : List.<Action>of(() -> Thread.sleep(LONG), wait, new Semaphore(0)::acquire, main::join)) {
            Thread thread = start(action);
            thread.interrupt();
            thread.join();
            main.interrupt();
            outcome(action);
            note(Thread.interrupted());
        }
        main.interrupt();
        LockSupport.park();
        note(main.isInterrupted());
        note(Thread.interrupted());

        Semaphore go = new Semaphore(0);
        Thread deaf = start(() -> {
            go.acquireUninterruptibly();
            note(Thread.interrupted());
        });
        deaf.interrupt();
        deaf.join(SHORT);
        go.release();
        deaf.join();
    }

    private static class Worker extends Thread {
        static void sleep(String reason) {
            note(reason);
        }
    }

    private static final class Sleeper extends Worker {
        @Override
        public void run() {
            sleep("tired");
            outcome(() -> sleep(LONG));
        }
    }

    private static void threads() throws InterruptedException {
        Thread sleeper = new Sleeper();
        sleeper.join();
        note(sleeper.getState());
        sleeper.start();
        awaitState(sleeper, Thread.State.TIMED_WAITING);
        sleeper.join(SHORT);
        note(sleeper.isAlive());
        sleeper.interrupt();
        sleeper.join();
        note(sleeper.getState());
        outcome(sleeper::start);

        Thread failing = new Thread(Programs::throwInMonitor);
        failing.setUncaughtExceptionHandler((thread, e) -> note("uncaught"));
        failing.start();
        failing.join();
    }

    private static void timeouts() throws InterruptedException {
        ReentrantLock lock = new ReentrantLock();
        lock.lock();
        start(() -> note(lock.tryLock(SHORT, MILLISECONDS))).join();
        result(() -> lock.newCondition().awaitUntil(new Date(System.currentTimeMillis() + SHORT)));
        result(() -> new ArrayBlockingQueue<>(1).poll(SHORT, MILLISECONDS));
        outcome(() -> Thread.sleep(-1));
        outcome(() -> Thread.sleep(0, -1));
    }

    private static void executors() throws InterruptedException {
        var pool = Executors.newScheduledThreadPool(1);
        CountDownLatch ticks = new CountDownLatch(3);
        Future<?> late = pool.schedule(() -> note("late"), LONG, MILLISECONDS);
        Future<?> ticker = pool.scheduleAtFixedRate(ticks::countDown, 0, SHORT, MILLISECONDS);
        ticks.await();
        note(ticker.cancel(false));
        result(() -> late.get(SHORT, MILLISECONDS));
        result(pool.scheduleWithFixedDelay(Programs::throwInMonitor, SHORT, SHORT, MILLISECONDS)::get);

        CountDownLatch begun = new CountDownLatch(1);
        Future<?> busy = pool.submit(() -> {
            begun.countDown();
            return new Semaphore(0).tryAcquire(LONG, MILLISECONDS);
        });
        begun.await();
        int dropped = pool.shutdownNow().size();
        result(busy::get);
        note(dropped > 0);
        note(pool.awaitTermination(LONG, MILLISECONDS));
        result(() -> pool.submit(() -> 1));
    }

    private static void futures() {
        result(CompletableFuture.supplyAsync(() -> 6).thenApplyAsync(n -> 7 * n)::get);
        result(CompletableFuture.runAsync(Programs::throwInMonitor)::get);
        result(new CompletableFuture<>().orTimeout(SHORT, MILLISECONDS)::get);
        result(new CompletableFuture<>().completeOnTimeout("default", SHORT, MILLISECONDS)::get);
        result(CompletableFuture.supplyAsync(() -> "delayed", CompletableFuture.delayedExecutor(SHORT, MILLISECONDS))::get);
        result(CompletableFuture.supplyAsync(() -> "early").orTimeout(LONG, MILLISECONDS)::get);
        result(ForkJoinPool.commonPool().submit(() -> new Semaphore(0).tryAcquire(SHORT, MILLISECONDS))::get);
        note(IntStream.range(0, 100).parallel().sum());
        ForkJoinPool.commonPool().shutdown(); // it has no effect
        result(ForkJoinPool.commonPool().submit(() -> "common")::get);
    }

    private static TimerTask task(Runnable code) {
        return new TimerTask() {
            @Override
            public void run() {
                code.run();
            }
        };
    }

    private static void timers() throws InterruptedException {
        Timer timer = new Timer();
        CountDownLatch ticks = new CountDownLatch(3);
        TimerTask late = task(() -> note("late"));
        timer.schedule(late, LONG);
        timer.schedule(task(ticks::countDown), SHORT, SHORT);
        ticks.await();
        note(late.cancel());
        timer.cancel();
        outcome(() -> timer.schedule(task(ticks::countDown), SHORT));
    }

    private static void clocks() throws InterruptedException {
        long before = System.nanoTime();
        LongSupplier reference = System::nanoTime;
        Thread.sleep(SHORT);
        long passed = reference.getAsLong() - before;
        note(passed > 0 && passed < MILLISECONDS.toNanos(LONG));
        long today = LocalDate.now(ZoneOffset.UTC).atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
        for (long millis : List.of(Instant.now().toEpochMilli(), new Date().getTime(), Calendar.getInstance().getTimeInMillis(), today)) {
            note(Math.abs(System.currentTimeMillis() - millis) < Duration.ofDays(2).toMillis());
        }
    }

    private static void generators() {
        note(new Random(7).nextLong());
        note(new Random(-7).nextInt(1000));
        note(new SplittableRandom(7).nextInt());
        Random reseeded = new Random();
        reseeded.setSeed(7);
        note(reseeded.nextDouble());
        note(new Random().nextLong() == new Random().nextLong());
        note(UUID.randomUUID().equals(UUID.randomUUID()));
    }

    private static void loaders() {
        Callable<?> load = () -> Thread.currentThread().getContextClassLoader().loadClass("example.Hold").getName();
        result(new ForkJoinPool(1).submit(load)::get);
        note(ClassLoader.getSystemResource("example/Hold.class") != null);
    }

    private static void virtualThreads() throws Exception {
        var pool = Executors.newVirtualThreadPerTaskExecutor();
        result(pool.submit(() -> Thread.currentThread().isVirtual())::get);
        pool.submit(() -> outcome(Programs::waitSets)).get();
        pool.submit(() -> outcome(Programs::interrupts)).get();
        pool.submit(() -> outcome(Programs::timeouts)).get();
        pool.shutdown();
        note(pool.awaitTermination(LONG, MILLISECONDS));
    }
}
