using System.Threading.Channels;
using ClusterLog.Client.Hosting;

namespace ClusterLog.Client.Testing.Tests.Hosting;

/// <summary>Hands each call to the test, which decides when and how it ends.</summary>
internal sealed class ProbeHandler(Channel<ProbeHandler> calls) : IRecordHandler, IWorkHandler, IAsyncDisposable
{
    public TaskCompletionSource Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string? Value { get; private set; }

    public bool IsDisposed { get; private set; }

    public Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken) => HandleAsync(work.Record, cancellationToken);

    public Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        Value = record.As<string, string>().Value;
        calls.Writer.TryWrite(this);
        return Outcome.Task.WaitAsync(cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return ValueTask.CompletedTask;
    }
}
