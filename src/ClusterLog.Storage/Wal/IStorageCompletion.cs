namespace ClusterLog.Storage.Wal;

/// <summary>Hears of storage work that ended. Called on a storage thread: must not block. It may submit more, which is written after it returns.</summary>
internal interface IStorageCompletion
{
    /// <summary>
    /// Everything in <paramref name="submission"/>, and in all earlier ones, is on disk. Storage does not look at its writes
    /// any more.
    /// </summary>
    void OnDurable(WalSubmission submission);

    /// <summary>
    /// Must call <paramref name="report"/> once, which reports every submission of a block, also those of other
    /// completions. An implementation can thus react once to all of them.
    /// </summary>
    void ReportBlock(Action report) => report();

    /// <summary>A write or sync failed; nothing was retried, nothing later will complete (design.md, promise 5).</summary>
    void OnFailed(WalSubmission submission, Exception error);
}
