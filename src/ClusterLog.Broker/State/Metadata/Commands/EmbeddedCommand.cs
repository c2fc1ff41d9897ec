using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A command inside another: a binary with its encoding, empty for none.</summary>
internal static class EmbeddedCommand
{
    public static void Write(ref WireWriter writer, MetadataCommand? command) =>
        writer.WriteBinary(command is null ? [] : MetadataCommandCodec.Encode(command).Span);

    public static CreateTopicCommand? ReadTopic(ref WireReader reader) =>
        (CreateTopicCommand?)Read(ref reader, CreateTopicCommand.Kind, isOptional: true);

    public static CreateTopicCommand ReadRequiredTopic(ref WireReader reader) =>
        (CreateTopicCommand)Read(ref reader, CreateTopicCommand.Kind, isOptional: false)!;

    public static CreateSubscriptionCommand ReadSubscription(ref WireReader reader) =>
        (CreateSubscriptionCommand)Read(ref reader, CreateSubscriptionCommand.Kind, isOptional: false)!;

    private static MetadataCommand? Read(ref WireReader reader, int expectedKind, bool isOptional)
    {
        var bytes = reader.ReadBinary();
        if (isOptional && bytes.IsEmpty)
        {
            return null;
        }

        var embedded = new WireReader(bytes);
        var (count, kind) = (embedded.ReadArrayHeader(), embedded.ReadInt32());
        var command = kind == expectedKind ? MetadataCommandCodec.Read(ref embedded, kind, count) : null;
        if (command is null)
        {
            reader.Fail($"an embedded command of kind {expectedKind}", embedded.Error ?? $"kind {kind}");
        }

        return command;
    }
}
