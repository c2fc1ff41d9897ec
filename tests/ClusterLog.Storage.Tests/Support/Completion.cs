using System.Collections.Concurrent;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests.Support;

/// <summary>Remembers what it was told; can be waited for.</summary>
internal sealed class Completion : IStorageCompletion
{
    private readonly ConcurrentDictionary<WalSubmission, TaskCompletionSource> _waiting = new();

    public ConcurrentQueue<WalSubmission> Durable { get; } = new();

    public ConcurrentQueue<(WalSubmission Submission, Exception Error)> Failed { get; } = new();

    /// <summary>How many submissions were reported within each call of <see cref="ReportBlock"/>.</summary>
    public ConcurrentQueue<int> Blocks { get; } = new();

    public void ReportBlock(Action report)
    {
        var before = Durable.Count;
        report();
        Blocks.Enqueue(Durable.Count - before);
    }

    public void OnDurable(WalSubmission submission)
    {
        Durable.Enqueue(submission);
        Of(submission).TrySetResult();
    }

    public void OnFailed(WalSubmission submission, Exception error)
    {
        Failed.Enqueue((submission, error));
        Of(submission).TrySetException(error);
    }

    public Task WhenDone(WalSubmission submission) =>
        Of(submission).Task.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);

    private TaskCompletionSource Of(WalSubmission submission) =>
        _waiting.GetOrAdd(submission, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
}
