using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static class OldCatalogCodec
{
    public const int AlterCatalog = 90;
    public const int DeleteQueue = 93;

    private const int CreateQueue = 91;
    private const int AttachQueue = 92;
    private const int StateFieldCount = 3;

    public static int FieldCount(int kind) => kind is CreateQueue or DeleteQueue ? 4 : 3;

    public static void Write(ref WireWriter writer, CatalogCommand command)
    {
        switch (command)
        {
            case AlterCatalogCommand alter:
                WriteHeader(ref writer, AlterCatalog);
                writer.Write(alter.ChangeId);
                CatalogFields.Write(ref writer, alter.Changes);
                break;
            case CreateQueueCommand create:
                WriteHeader(ref writer, CreateQueue);
                writer.WriteBinary(create.Topic is null ? [] : OldMetadataCommandCodec.Encode(create.Topic).Span);
                writer.WriteBinary(OldMetadataCommandCodec.Encode(create.Subscription).Span);
                CatalogFields.Write(ref writer, create.Changes);
                break;
            case AttachQueueCommand attach:
                WriteHeader(ref writer, AttachQueue);
                writer.Write(attach.QueueId.Value);
                CatalogFields.Write(ref writer, attach.Entry);
                break;
            case DeleteQueueCommand delete:
                WriteHeader(ref writer, DeleteQueue);
                writer.Write(delete.Name);
                writer.Write(delete.QueueId.Value);
                writer.Write(delete.IfIdle);
                break;
        }
    }

    public static CatalogCommand Read(ref WireReader reader, int kind) => kind switch
    {
        AlterCatalog => new AlterCatalogCommand(reader.ReadInt64(), WireList.Read(ref reader, CatalogFields.ReadChange)),
        CreateQueue => new CreateQueueCommand(
            ReadNested<CreateTopicCommand>(ref reader, isOptional: true),
            ReadNested<CreateSubscriptionCommand>(ref reader, isOptional: false)!,
            WireList.Read(ref reader, CatalogFields.ReadChange)),
        AttachQueue => new AttachQueueCommand(new LogIndex(reader.ReadUInt64()), CatalogFields.ReadEntry(ref reader)),
        _ => new DeleteQueueCommand(reader.ReadString(), new LogIndex(reader.ReadUInt64()), reader.ReadBoolean()),
    };

    public static bool HasState(MetadataSnapshot snapshot) => !snapshot.Catalog.Entries.IsEmpty || !snapshot.CatalogUpdates.IsEmpty;

    public static void WriteState(ref WireWriter writer, MetadataSnapshot snapshot)
    {
        writer.WriteArrayHeader(StateFieldCount);
        CatalogFields.Write(ref writer, snapshot.Catalog.Entries);
        WireList.WriteLongs(ref writer, [.. snapshot.CatalogUpdates.Select(static update => update.Id)]);
        WireList.WriteLongs(ref writer, [.. snapshot.CatalogUpdates.Select(static update => update.Version)]);
    }

    public static MetadataSnapshot ReadState(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var extra = WireArray.ReadHeader(ref reader, StateFieldCount);
        var catalog = WireList.Read(ref reader, CatalogFields.ReadEntry).Aggregate(CatalogSnapshot.Empty, static (all, entry) => all.With(entry));
        var updates = WireList.ReadLongs(ref reader).Zip(WireList.ReadLongs(ref reader));
        WireArray.SkipFields(ref reader, extra);
        return snapshot with { Catalog = catalog, CatalogUpdates = [.. updates] };
    }

    private static void WriteHeader(ref WireWriter writer, int kind)
    {
        writer.WriteArrayHeader(FieldCount(kind));
        writer.Write(kind);
    }

    private static T? ReadNested<T>(ref WireReader reader, bool isOptional)
        where T : MetadataCommand
    {
        var bytes = reader.ReadBinary();
        var nested = new WireReader(bytes);
        var command = bytes.IsEmpty ? null : OldMetadataCommandCodec.Read(ref nested, isGuarded: true) as T;
        if (command is null && !(isOptional && bytes.IsEmpty))
        {
            reader.Fail(typeof(T).Name, nested.Error ?? "another command");
        }

        return command;
    }
}
