namespace ClusterLog.Storage.Objects;

/// <summary>
/// A store of objects, such as an S3 bucket. Thread safe. Keys are relative paths with '/'. A missing object throws
/// <see cref="FileNotFoundException"/>, and any other failure of the store an <see cref="IOException"/>.
/// </summary>
internal interface IObjectStore : IDisposable
{
    /// <summary>Creates or replaces an object, atomically and durably. Each chunk is consumed before the next is requested.</summary>
    Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken);

    /// <summary>Reads until the buffer is full or the object ends, and returns the number of bytes read.</summary>
    Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Lists all objects below a folder, which is empty or ends with '/', in no particular order.</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes an object if it exists.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Frees the space of unfinished puts below a folder, such as those of a killed process, selected by key.</summary>
    Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken);
}

/// <summary>An entry in the listing of a store.</summary>
internal readonly record struct StoredObject(string Key, long SizeBytes);
