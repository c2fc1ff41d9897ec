namespace ClusterLog.ObjectStorage;

/// <summary>The writing of one object, in parts. The object appears only when the last part is written.</summary>
internal interface IUpload
{
    /// <summary>Writes a part that is not the last. The buffer is reused afterwards.</summary>
    Task PutPartAsync(byte[] buffer, int length, CancellationToken cancellationToken);

    /// <summary>Writes the last part, which may be the only one, and may then be empty.</summary>
    Task FinishAsync(byte[] buffer, int length, CancellationToken cancellationToken);
}
