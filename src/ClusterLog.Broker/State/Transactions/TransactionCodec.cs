using System.Buffers;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>
/// A coordinator's commands and checkpoints, as MessagePack. A producer is two fields: id and epoch.
/// <code>
/// state    [notedAssignment, [id ...], archive]    without the archive before it is enabled
/// id       [name, producer, timeoutMs, nonce, keepsEpoch, usedAt, lastProducer, lastIsCommitted, active or nil,
///           tenant]    only for a tenant's id
/// archive  [tableIdsMax, hasDropped, [digestHigh, digestLow, id with an empty name ...]]
/// active   <see cref="ActiveTransaction"/>
/// </code>
/// </summary>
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
        var output = new StateWriter();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(table.Archive is null ? 2 : 3);
        writer.Write(table.NotedAssignment.Value);
        writer.WriteArrayHeader(table.Ids.Count);
        foreach (var state in table.Ids.Values)
        {
            Write(ref writer, state);
        }

        if (table.Archive is { } archive)
        {
            Write(ref writer, archive);
        }

        writer.Flush();
        return output.Seal(StateEnvelope.Transactions, Version);
    }

    /// <exception cref="InvalidDataException">The state is corrupt.</exception>
    public static TransactionTable DecodeTable(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Transactions, Version));
        var fields = reader.ReadArrayHeader();
        RequireFields(ref reader, fields, Math.Clamp(fields, 2, 3));
        var table = new TransactionTable { NotedAssignment = new(reader.ReadUInt64()) };
        foreach (var state in WireList.Read(ref reader, ReadState))
        {
            table.Ids[state.Id] = state;
        }

        table.Archive = fields > 2 ? ReadArchive(ref reader) : null;
        return reader.Ok ? table : throw new InvalidDataException($"The state of a transaction coordinator cannot be read. {reader.Error}");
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

    private static void Write(ref WireWriter writer, IdArchive archive)
    {
        writer.WriteArrayHeader(3);
        writer.Write(archive.TableIdsMax);
        writer.Write(archive.HasDropped);
        writer.WriteArrayHeader(3 * archive.OldestFirst.Count);
        foreach (var (digest, state) in archive.OldestFirst)
        {
            writer.Write(digest.High);
            writer.Write(digest.Low);
            Write(ref writer, state);
        }
    }

    private static IdArchive ReadArchive(ref WireReader reader)
    {
        ReadHeader(ref reader, 3);
        var archive = new IdArchive(reader.ReadInt32()) { HasDropped = reader.ReadBoolean() };
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 3)
        {
            archive.Restore(new KeyDigest(reader.ReadUInt64(), reader.ReadUInt64()), ReadState(ref reader));
        }

        return archive;
    }

    private static void Write(ref WireWriter writer, TransactionState state)
    {
        writer.WriteArrayHeader(state.Tenant == 0 ? 11 : 12);
        writer.Write(state.Id);
        Write(ref writer, state.Producer);
        writer.Write(state.TimeoutMs);
        writer.Write(state.Nonce);
        writer.Write(state.KeepsEpoch);
        writer.Write(state.UsedAt);
        Write(ref writer, state.Last.Producer);
        writer.Write(state.Last.IsCommitted);
        Write(ref writer, state.Active);
        if (state.Tenant != 0)
        {
            writer.Write(state.Tenant);
        }
    }

    private static void Write(ref WireWriter writer, ActiveTransaction? active)
    {
        if (active is null)
        {
            writer.WriteNil();
            return;
        }

        ActiveTransaction.Write(ref writer, active);
    }

    private static TransactionState ReadState(ref WireReader reader)
    {
        var fields = reader.ReadArrayHeader();
        RequireFields(ref reader, fields, Math.Clamp(fields, 11, 12));
        return new(reader.ReadString(), ReadProducer(ref reader), reader.ReadInt32(), reader.ReadInt64(), reader.ReadBoolean(), reader.ReadInt64())
        {
            Last = (ReadProducer(ref reader), reader.ReadBoolean()),
            Active = reader.TryReadNil() ? null : ActiveTransaction.Read(ref reader),
            Tenant = fields > 11 ? reader.ReadUInt64() : 0,
        };
    }
}
