using System.Runtime.CompilerServices;

namespace ClusterLog.Gateways;

/// <summary>
/// Await it just before a body is parsed. For a large body, the code up to the next wait runs on a new thread.
/// System.Text.Json rents up to 30 times a body's size from the runtime's pool, which keeps those arrays for each
/// thread that has used them. Here they become garbage when the thread ends.
/// </summary>
internal readonly struct ParserThread(long bodyBytes) : INotifyCompletion
{
    private const int LargeBytesMin = 512 << 10;

    /// <summary>Bounds the memory of concurrent parsers. The body budgets bound the threads that wait.</summary>
    private static readonly SemaphoreSlim Turns = new(Math.Clamp(Environment.ProcessorCount / 2, 2, 8));

    public bool IsCompleted => bodyBytes < LargeBytesMin;

    public ParserThread GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) =>
        new Thread(() => Run(continuation)) { IsBackground = true, Name = "parser" }.Start();

    private static void Run(Action continuation)
    {
#pragma warning disable RS0030 // This thread exists only for this request.
        Turns.Wait();
#pragma warning restore RS0030
        try
        {
            continuation();
        }
        finally
        {
            Turns.Release();
        }
    }
}
