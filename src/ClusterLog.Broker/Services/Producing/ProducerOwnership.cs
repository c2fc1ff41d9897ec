using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>
/// Keeps one user from fencing another's producer, or from using up its sequence numbers so that its records count as retries.
/// A logged-in user's id is stored as a hash of user and id. The same id from another user is therefore another producer.
/// </summary>
/// <remarks>
/// The id's range selects the hashing, so brokers with different settings agree. Owned ids lie in [2^51, 2^52), their hashes from 2^62.
/// </remarks>
internal static class ProducerOwnership
{
    private const long Owned = 1L << 51;
    private const long Hashed = 1L << 62;

    public static bool IsOwned(long id) => id is >= Owned and < 2 * Owned;

    public static ProducerId ToOwned(ProducerId id) => new(Owned | (id.Value & (Owned - 1)));

    /// <summary>Whether only brokers may write this id: it is a hash, or in the range that dead-letter producers use.</summary>
    public static bool IsReserved(long id) => id is >= Hashed or (>= 0 and < Owned);

    public static ProducerId NewId(ServiceRequest request)
    {
        var id = request.Services.MetadataService.NextProducerId();
        return request.Access.Mode == AuthorizationMode.Off || request.Caller.Principal.IsAnonymous ? id : ToOwned(id);
    }

    /// <summary>A caller's producer as partitions know it. A reserved id matches none.</summary>
    public static ProducerEpoch Resolve(ServiceRequest request, ProducerEpoch producer) =>
        IsOwned(producer.Id) ? producer with { Id = Hash(request.Caller.Principal.Name, producer.Id) }
        : IsReserved(producer.Id) ? ProducerEpoch.None
        : producer;

    /// <summary>Replaces an owned id in a validated batch.</summary>
    public static void Bind(string user, Span<byte> batch, ref RecordBatchHeader header)
    {
        if (!IsOwned(header.ProducerId))
        {
            return;
        }

        BinaryPrimitives.WriteInt64LittleEndian(batch[RecordBatchHeader.ProducerIdAt..], Hash(user, header.ProducerId));
        RecordBatchHeader.Seal(batch);
        _ = RecordBatchHeader.TryRead(batch, out header);
    }

    private static long Hash(string user, long id)
    {
        var length = sizeof(long) + Encoding.UTF8.GetByteCount(user);
        Span<byte> input = length <= 512 ? stackalloc byte[length] : new byte[length];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        BinaryPrimitives.WriteInt64LittleEndian(input, id);
        Encoding.UTF8.GetBytes(user, input[sizeof(long)..]);
        SHA256.HashData(input, hash);
        return Hashed | (BinaryPrimitives.ReadInt64LittleEndian(hash) & (Hashed - 1));
    }
}
