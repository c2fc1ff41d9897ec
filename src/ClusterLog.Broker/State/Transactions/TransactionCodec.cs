using System.Buffers;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>A coordinator's commands and checkpoints. A producer is two fields: id and epoch.</summary>
internal static class TransactionCodec
{
    private const byte Version = 1;

    public static ReadOnlyMemory<byte> Encode(TransactionCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        TransactionCommand.Write(ref writer, command);
        writer.Flush();
        return output.WrittenMemory;
    }

    /// <exception cref="InvalidDataException">It is no command that this version knows.</exception>
    public static TransactionCommand DecodeCommand(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var command = TransactionCommand.Read(ref reader);
        return reader.Ok ? command : throw new InvalidDataException($"Unknown transaction command. {reader.Error}");
    }

    public static ReadOnlyMemory<byte> Encode(TransactionTable table)
    {
        var archive = table.Archive is null ? null : StoredArchive.Of(table.Archive);
        var stored = new StoredTransactions(table.NotedAssignment, [.. table.Ids.Values], archive);
        return StateCodec.Encode(stored, StateEnvelope.Transactions, Version);
    }

    /// <exception cref="InvalidDataException">The state is corrupt.</exception>
    public static TransactionTable DecodeTable(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Transactions, Version));
        var stored = StoredTransactions.Read(ref reader);
        StateCodec.RequireEnd(ref reader, "state of a transaction coordinator");
        var table = new TransactionTable { NotedAssignment = stored.NotedAssignment };
        foreach (var state in stored.Ids)
        {
            table.Ids[state.Id] = state;
        }

        table.Archive = stored.Archive?.ToArchive();
        return table;
    }

    public static void Write(ref WireWriter writer, ProducerEpoch producer)
    {
        writer.Write(producer.Id);
        writer.Write(producer.Epoch);
    }

    public static ProducerEpoch ReadProducer(ref WireReader reader) => new(reader.ReadInt64(), reader.ReadInt32());

    /// <summary>Requires an array of exactly so many fields. A new field needs a new feature level.</summary>
    public static void ReadHeader(ref WireReader reader, int fields) => RequireFields(ref reader, reader.ReadArrayHeader(), fields);

    public static void RequireFields(ref WireReader reader, int found, int fields)
    {
        if (reader.Ok && found != fields)
        {
            reader.Fail($"{fields} fields", $"{found}");
        }
    }
}

[WireRecord(Exact = true)]
internal sealed partial record StoredTransactions(
    LogIndex NotedAssignment, IReadOnlyList<TransactionState> Ids, [WireOptional] StoredArchive? Archive);

[WireRecord(Exact = true)]
internal sealed partial record StoredArchive(
    int TableIdsMax, bool HasDropped, [WireField(Inline = true)] IReadOnlyList<StoredArchive.Entry> OldestFirst)
{
    public static StoredArchive Of(IdArchive archive) => new(
        archive.TableIdsMax,
        archive.HasDropped,
        [.. archive.OldestFirst.Select(one => new Entry(one.Digest, one.State))]);

    public IdArchive ToArchive()
    {
        var archive = new IdArchive(TableIdsMax) { HasDropped = HasDropped };
        foreach (var (digest, state) in OldestFirst)
        {
            archive.Restore(digest, state);
        }

        return archive;
    }

    /// <param name="State">Its id is empty.</param>
    internal readonly record struct Entry([WireField(Inline = true)] KeyDigest Digest, TransactionState State);
}
