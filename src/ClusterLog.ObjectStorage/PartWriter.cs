using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>Gathers an object's chunks into the parts of an upload. It holds one part in memory.</summary>
internal static class PartWriter
{
    // S3 allows 10,000 parts of at least 5 MiB, and Azure 50,000 of any size.
    private const int PartBytes = 5 << 20;

    public static async Task WriteAsync(
        IUpload upload, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
    {
        var buffer = ObjectBuffers.Pool.Rent(PartBytes);
        var length = 0;
        try
        {
            await foreach (var chunk in chunks.WithCancellation(cancellationToken))
            {
                for (var rest = chunk; !rest.IsEmpty;)
                {
                    if (length == PartBytes)
                    {
                        await upload.PutPartAsync(buffer, length, cancellationToken);
                        length = 0;
                    }

                    var count = Math.Min(rest.Length, PartBytes - length);
                    rest[..count].CopyTo(buffer.AsMemory(length));
                    rest = rest[count..];
                    length += count;
                }
            }

            await upload.FinishAsync(buffer, length, cancellationToken);
        }
        finally
        {
            ObjectBuffers.Pool.Return(buffer);
        }
    }
}
