using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Stores <see cref="TopicConfig.KafkaValues"/> as one field: [name, value, name, value, ...]. A change merges its
/// entries into the topic's, so concurrent changes of different entries do not undo each other.
/// </summary>
internal sealed class KafkaValuesDescriptor() : SettingDescriptor<TopicConfig>("kafka.values")
{
    public override bool IsText => true;

    public override bool HasOwnName => false;

    public override bool Differs(TopicConfig one, TopicConfig other) => one.KafkaValues != other.KafkaValues;

    public override TopicConfig Copy(TopicConfig from, TopicConfig to) =>
        to with { KafkaValues = to.KafkaValues.Apply(from.KafkaValues) };

    public override string? Parse(string givenName, string text, ref TopicConfig owner) =>
        $"{givenName} cannot be set as a whole";

    public override string Format(TopicConfig owner) => string.Join(", ", owner.KafkaValues.Entries.Keys);

    public override string FormatForKafka(TopicConfig owner, LimitOptions limits) => Format(owner);

    /// <summary>Refuses the hints that ask for more than the topic gives, so that they cannot be ignored.</summary>
    public override string? Refuse(TopicConfig owner)
    {
        bool IsSet(string name) => owner.KafkaValues.Find(name) is not (null or KafkaSetting.Forever);

        if (owner.Durability == Durability.Memory
            && (IsSet(KafkaTopicSettings.FlushMessages) || IsSet(KafkaTopicSettings.FlushMs)))
        {
            return "flush.messages and flush.ms cannot be combined with durability=memory, which acknowledges records "
                + "before they are fsynced";
        }

        return IsSet(KafkaTopicSettings.TimestampDifference)
            ? $"{KafkaTopicSettings.TimestampDifference} was removed in Kafka 4; use message.timestamp.before.max.ms "
                + "and message.timestamp.after.max.ms"
            : null;
    }

    public override string? RefuseChange(TopicConfig before, TopicConfig after) => null;

    public override string? RefuseOnBroker(TopicConfig owner, CoreOptions options) => null;

    public override (int Level, string What) Needed(TopicConfig owner) => owner.IsTieringOff
        ? (FeatureLevel.TieringOff, $"{KafkaTopicSettings.RemoteCopyDisable}=true")
        : (FeatureLevel.KafkaTools, Format(owner));

    public override void Write(ref WireWriter writer, TopicConfig owner)
    {
        writer.WriteArrayHeader(2 * owner.KafkaValues.Entries.Count);
        foreach (var (name, value) in owner.KafkaValues.Entries)
        {
            writer.Write(name);
            if (value is null)
            {
                writer.WriteNil();
            }
            else
            {
                writer.Write(value);
            }
        }
    }

    public override TopicConfig Read(ref WireReader reader, TopicConfig owner)
    {
        var (count, entries) = (reader.ReadArrayHeader(), KafkaValues.Empty.Entries.ToBuilder());
        if (count % 2 != 0)
        {
            reader.Fail("pairs of name and value", $"{count} fields");
        }

        for (var i = 0; i < count && reader.Ok; i += 2)
        {
            var name = reader.ReadString();
            entries[name] = reader.TryReadNil() ? null : reader.ReadString();
        }

        return entries.Count == 0 ? owner : owner with { KafkaValues = new(entries.ToImmutable()) };
    }
}
