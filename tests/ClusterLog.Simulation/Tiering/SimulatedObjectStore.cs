using System.Runtime.CompilerServices;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Simulation.Tiering;

/// <summary>One process's connection to the world's objects.</summary>
/// <param name="mounted">What the process's location leads to at the moment.</param>
/// <param name="travel">The way of a request or of its reply, which may be slow or fail.</param>
/// <param name="corrupt">May modify an object on its way to the store.</param>
internal sealed class SimulatedObjectStore(
    Func<SortedDictionary<string, byte[]>> mounted, Func<Task> travel, Action<byte[]>? corrupt = null) : IObjectStore
{
    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
    {
        byte[] content = [];
        await foreach (var chunk in chunks)
        {
            content = [.. content, .. chunk.Span];
        }

        await travel();

        // Corrupt records of most holders stop deletions until an operator claims the store.
        if (!key.Contains("/holders/", StringComparison.Ordinal))
        {
            corrupt?.Invoke(content);
        }

        mounted()[key] = content;
        await travel();
    }

    public async Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await travel();
        var bytes = mounted().GetValueOrDefault(key) ?? throw new FileNotFoundException(key);
        using var content = new MemoryStream(bytes) { Position = position };
        await travel();
        return content.Read(buffer.Span);
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await travel();
        foreach (var (key, content) in mounted().Where(item => item.Key.StartsWith(folder, StringComparison.Ordinal))
            .ToArray())
        {
            yield return new(key, content.Length);
        }
    }

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        await travel();
        mounted().Remove(key);
    }

    public Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken) => travel();

    public void Dispose()
    {
    }
}
