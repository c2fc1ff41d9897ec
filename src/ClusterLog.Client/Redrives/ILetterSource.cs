namespace ClusterLog.Client.Redrives;

/// <summary>The letters of one redrive, oldest first. One call at a time.</summary>
internal interface ILetterSource : IAsyncDisposable
{
    /// <summary>The next letters that the redrive selects; none once there are no more.</summary>
    Task<IReadOnlyList<LeasedRecord>> TakeAsync(int lettersMax, CancellationToken cancellationToken);

    /// <summary>Those of the taken letters that no other redrive or consumer has got since.</summary>
    Task<IReadOnlyList<LeasedRecord>> ConfirmAsync(
        IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken);

    /// <summary>Removes letters whose records will be delivered again.</summary>
    Task RemoveAsync(IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken);
}
