using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Configs;

/// <summary>What AlterConfigs or IncrementalAlterConfigs asks of one resource.</summary>
/// <param name="Changes">The operations.</param>
/// <param name="IsReplacement">Whether settings that are left out return to their defaults.</param>
/// <param name="ValidateOnly">Whether to stop before the change.</param>
internal sealed record ConfigEdit(ConfigChange[] Changes, bool IsReplacement, bool ValidateOnly)
{
    /// <summary>The new values, with null for a setting that is deleted.</summary>
    /// <param name="listOf">The current value of a list setting, or null if the setting is no list.</param>
    /// <exception cref="KafkaErrorException">An operation is invalid, or a name is repeated.</exception>
    public ConfigValue[] Resolve(Func<string, string?> listOf) =>
        Changes.DistinctBy(static change => change.Name).Count() == Changes.Length
            ? [.. Changes.Select(change => new ConfigValue(change.Name, ValueAfter(change, listOf)))]
            : throw new KafkaErrorException(KafkaError.InvalidRequest, "A setting is given more than once.");

    /// <summary>In a replacement, also deletes each of these settings that is left out.</summary>
    public ConfigEdit Resetting(IEnumerable<string> names)
    {
        var deletions = names.Except(Changes.Select(static change => change.Name))
            .Select(static name => new ConfigChange(name, ConfigOperation.Delete, null));
        return IsReplacement ? this with { Changes = [.. Changes, .. deletions] } : this;
    }

    private static string? ValueAfter(ConfigChange change, Func<string, string?> listOf)
    {
        switch (change)
        {
            case (_, ConfigOperation.Delete, _):
                return null;
            case (_, ConfigOperation.Set, { } value):
                return value;
            case (var name, ConfigOperation.Append or ConfigOperation.Subtract, { } value):
                var items = KafkaValueType.Split(listOf(name) ?? throw new KafkaErrorException(
                    KafkaError.InvalidConfig,
                    $"Cannot append to or subtract from '{PrintableText.Shorten(name)}': it is not a list."));
                var given = KafkaValueType.Split(value);
                var isAppend = change.Operation == ConfigOperation.Append;
                return string.Join(',', isAppend ? items.Union(given) : items.Except(given));
            default:
                throw new KafkaErrorException(
                    KafkaError.InvalidRequest,
                    $"The operation on '{PrintableText.Shorten(change.Name)}' is unknown or lacks a value.");
        }
    }
}
