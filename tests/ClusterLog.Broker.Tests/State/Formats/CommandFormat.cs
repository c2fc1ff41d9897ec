using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Formats;

/// <summary>One family of logged values, with its codec. Decode returns null if it rejects the bytes.</summary>
internal sealed record CommandFormat(
    IReadOnlyList<Type> Types, Func<object, byte[]> Encode, Func<byte[], object?> Decode)
{
    public static CommandFormat Named(string name) => name switch
    {
        "partition-commands" => Of<IPartitionCommand>(
            static command => command.Encode(), static bytes => PartitionCommandCodec.Decode(bytes, out _)),
        "queue-changes" => Of<QueueChange>(
            static change => QueueChangeCodec.Encode(change), static bytes => QueueChangeCodec.Decode(bytes, out _)),
        "group-commands" => Of<GroupCommand>(
            static command => GroupCommandCodec.Encode(command),
            static bytes => GroupCommandCodec.Decode(bytes, out _)),
        "transaction-commands" => Of<TransactionCommand>(TransactionCodec.Encode, DecodeTransaction),
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    };

    private static CommandFormat Of<T>(Func<T, ReadOnlyMemory<byte>> encode, Func<byte[], object?> decode) =>
        new(WireSamples.Cases(typeof(T)), value => encode((T)value).ToArray(), decode);

    private static TransactionCommand? DecodeTransaction(byte[] bytes)
    {
        try
        {
            return TransactionCodec.DecodeCommand(bytes);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
