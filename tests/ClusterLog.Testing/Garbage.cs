namespace ClusterLog.Testing;

/// <summary>Counts what code leaves to the garbage collector.</summary>
public static class Garbage
{
    /// <summary>
    /// The bytes that one call allocates on this thread, as the average of many. Calls before them pay for what the runtime
    /// makes once, and for pools and lists that have yet to grow. Less than a byte a call counts as none.
    /// </summary>
    public static long BytesPerCall(Action call, int calls = 1000)
    {
        Repeat(call, calls);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Repeat(call, calls);
        return (GC.GetAllocatedBytesForCurrentThread() - before) / calls;
    }

    /// <summary>The same as the median: without what is done once in many calls, as when a file is begun or a list grows.</summary>
    public static long BytesOfMostCalls(Action call, int calls = 200)
    {
        Repeat(call, calls);
        var bytes = new long[calls];
        for (var i = 0; i < calls; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            call();
            bytes[i] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Array.Sort(bytes);
        return bytes[calls / 2];
    }

    private static void Repeat(Action call, int calls)
    {
        for (var i = 0; i < calls; i++)
        {
            call();
        }
    }
}
