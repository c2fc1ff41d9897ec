using System.Collections;
using ClusterLog.Protocol.Text;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static ClusterLog.PubSub.Resources.Treatment;

namespace ClusterLog.PubSub.Resources;

/// <summary>Classifies every field of the resources, and applies update masks.</summary>
internal static class Fields
{
    public static IReadOnlyDictionary<MessageDescriptor, ILookup<Treatment, string>> All { get; } =
        new Dictionary<MessageDescriptor, ILookup<Treatment, string>>
        {
            [Topic.Descriptor] = Classify(
                (Honoured, "message_retention_duration"),
                (Immutable, "name"),
                (Stored, "labels message_storage_policy"),
                (Ignored, "satisfies_pzs state tags"),
                (Refused, "kms_key_name schema_settings ingestion_data_source_settings message_transforms")),
            [Subscription.Descriptor] = Classify(
                (Honoured, "push_config ack_deadline_seconds retain_acked_messages message_retention_duration"),
                (Honoured, "expiration_policy dead_letter_policy retry_policy enable_exactly_once_delivery"),
                (Immutable, "name topic enable_message_ordering filter"),
                (Stored, "labels"),
                (Ignored, "detached topic_message_retention_duration state analytics_hub_subscription_info tags"),
                (Refused, "bigquery_config cloud_storage_config bigtable_config message_transforms")),
            [PushConfig.Descriptor] = Classify(
                (Honoured, "push_endpoint pubsub_wrapper no_wrapper"),
                (Stored, "attributes"),
                (Refused, "oidc_token")),
            [Snapshot.Descriptor] = Classify((Honoured, "expire_time"), (Immutable, "name topic"), (Stored, "labels")),
        };

    /// <summary>Fails if a refused field is set, and clears the ignored ones.</summary>
    public static T Admit<T>(T resource)
        where T : IMessage
    {
        var (descriptor, fields) = (resource.Descriptor, All[resource.Descriptor]);
        if (fields[Refused].FirstOrDefault(name => IsSet(descriptor.FindFieldByName(name), resource)) is { } refused)
        {
            throw Statuses.Unimplemented($"The field {refused} of a {descriptor.Name} is not supported.");
        }

        foreach (var name in fields[Ignored])
        {
            descriptor.FindFieldByName(name).Accessor.Clear(resource);
        }

        return resource;
    }

    /// <summary>Copies the masked fields into <paramref name="current"/>, and returns their top-level names.</summary>
    public static HashSet<string> Update(IMessage current, IMessage wanted, FieldMask? mask)
    {
        if (mask is not { Paths.Count: > 0 })
        {
            throw Statuses.Invalid("The update_mask must be set, and must not be empty.");
        }

        var (fields, changed) = (All[current.Descriptor], new HashSet<string>());
        foreach (var path in mask.Paths)
        {
            var parts = path.Split('.', 4);
            var name = Find(current, parts[0], path).Name;
            if (fields[Immutable].Contains(name) || fields[Ignored].Contains(name))
            {
                throw Statuses.Invalid($"Invalid update_mask: the field {name} is not mutable.");
            }

            Copy(wanted, current, parts, path);
            changed.Add(name);
        }

        return changed;
    }

    public static void CheckLabels(IDictionary<string, string> labels)
    {
        if (labels.Count > PubSubLimits.LabelsMax || labels.Any(static one => one.Key is "" || !IsLabel(one)))
        {
            throw Statuses.Invalid(
                $"A resource can have {PubSubLimits.LabelsMax} labels. A key has 1 to 63 characters and a value up to "
                + "63: lowercase letters, digits, '_' and '-'.");
        }

        static bool IsLabel(KeyValuePair<string, string> label) => label is { Key.Length: <= 63, Value.Length: <= 63 }
            && (label.Key + label.Value).All(
                static c => c is '_' or '-' || (char.IsLetterOrDigit(c) && !char.IsUpper(c)));
    }

    private static ILookup<Treatment, string> Classify(params (Treatment Treatment, string Names)[] rows) =>
        rows.SelectMany(static row => row.Names.Split(' '), static (row, name) => (row.Treatment, Name: name))
            .ToLookup(static one => one.Treatment, static one => one.Name);

    // Tools send an empty message for a setting that is off.
    private static bool IsSet(FieldDescriptor field, IMessage resource) => field.Accessor.GetValue(resource) switch
    {
        IMessage message => field.ContainingOneof is not null || message.CalculateSize() > 0,
        ICollection items => items.Count > 0,
        var value => value is not (null or ""),
    };

    private static FieldDescriptor Find(IMessage message, string name, string path) =>
        message.Descriptor.Fields.InDeclarationOrder().FirstOrDefault(one => one.Name == name || one.JsonName == name)
        ?? throw Unknown(path);

    private static Grpc.Core.RpcException Unknown(string path) =>
        Statuses.Invalid($"Invalid update_mask: '{PrintableText.Shorten(path)}' is not a known field.");

    private static void Copy(IMessage from, IMessage to, ReadOnlySpan<string> parts, string path)
    {
        var field = Find(to, parts[0], path);
        var (source, target) = (field.Accessor.GetValue(from), field.Accessor.GetValue(to));
        if (parts.Length > 1)
        {
            var parser = field is { FieldType: FieldType.Message, IsRepeated: false }
                ? field.MessageType.Parser
                : throw Unknown(path);
            var inner = target as IMessage ?? parser.ParseFrom(ByteString.Empty);
            Copy(source as IMessage ?? parser.ParseFrom(ByteString.Empty), inner, parts[1..], path);
            field.Accessor.SetValue(to, inner);
            return;
        }

        field.Accessor.Clear(to);
        switch (source)
        {
            case IDictionary<string, string> map:
                map.ToList().ForEach(((IDictionary<string, string>)target).Add);
                break;
            case IList items:
                items.Cast<object>().ToList().ForEach(item => ((IList)target).Add(item));
                break;
            case not null:
                field.Accessor.SetValue(to, source);
                break;
        }
    }
}
