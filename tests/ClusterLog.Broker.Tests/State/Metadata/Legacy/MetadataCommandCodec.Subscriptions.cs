using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static partial class OldMetadataCommandCodec
{
    private const int CreateSubscription = 50;
    private const int AlterSubscription = 51;
    private const int DeleteSubscription = 52;
    private const int CreatePatternSubscription = 53;

    private static void WriteSubscriptionCommand(ref WireWriter writer, MetadataCommand command)
    {
        switch (command)
        {
            case CreateSubscriptionCommand create:
                WriteHeader(ref writer, CreateSubscription, SubscriptionCommandFieldCount(CreateSubscription));
                writer.Write(create.Name);
                writer.Write(create.Topic);
                writer.Write(create.CreationId);
                SubscriptionCodec.WriteStarts(ref writer, create.Starts);
                SubscriptionCodec.Write(ref writer, create.Settings);
                break;
            case CreatePatternSubscriptionCommand create:
                WriteHeader(ref writer, CreatePatternSubscription, SubscriptionCommandFieldCount(CreatePatternSubscription));
                writer.Write(create.Name);
                writer.Write(create.Pattern);
                writer.Write(create.CreationId);
                TopicStartsCodec.Write(ref writer, create.Starts);
                SubscriptionCodec.Write(ref writer, create.Settings);
                break;
            case AlterSubscriptionCommand alter:
                WriteHeader(ref writer, AlterSubscription, SubscriptionCommandFieldCount(AlterSubscription));
                writer.Write(alter.Name);
                SubscriptionCodec.Write(ref writer, alter.Change);
                break;
            case DeleteSubscriptionCommand delete:
                WriteHeader(ref writer, DeleteSubscription, SubscriptionCommandFieldCount(DeleteSubscription));
                writer.Write(delete.Name);
                break;
        }
    }

    private static int SubscriptionCommandFieldCount(int kind) => kind switch
    {
        CreateSubscription or CreatePatternSubscription => 6,
        AlterSubscription => 3,
        DeleteSubscription => 2,
        _ => 0,
    };

    private static MetadataCommand ReadSubscriptionCommand(ref WireReader reader, int kind) => kind switch
    {
        CreateSubscription => new CreateSubscriptionCommand(
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadInt64(),
            SubscriptionCodec.ReadStarts(ref reader),
            SubscriptionCodec.ReadSettings(ref reader)),
        CreatePatternSubscription => new CreatePatternSubscriptionCommand(
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadInt64(),
            TopicStartsCodec.Read(ref reader),
            SubscriptionCodec.ReadSettings(ref reader)),
        AlterSubscription => new AlterSubscriptionCommand(reader.ReadString(), SubscriptionCodec.ReadChange(ref reader)),
        _ => new DeleteSubscriptionCommand(reader.ReadString()),
    };
}
