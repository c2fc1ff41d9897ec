using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Client.Provisioning.Gateways;

/// <summary>A queue as the AMQP gateway stores it, so that its clients can redeclare it. Immutable.</summary>
internal sealed class AmqpQueue(QueueDefinition definition)
{
    public bool Durable => definition.Durable;

    /// <summary>The count that its arguments ask for, or 0.</summary>
    public int Replicas => definition.Replicas;

    /// <summary>The internal queue that takes its dead letters; null if it needs none.</summary>
    public string? Buffer => definition.DeadLetterBuffer;

    public Dictionary<string, string> Settings => definition.ToSettings();

    public Dictionary<string, string> TopicSettings => QueueSettings.OfTopic(definition);

    public Dictionary<string, JsonNode?> Arguments =>
        BindingArguments.Decode(definition.DeclaredArguments().EncodeCanonical())
            .Items.ToDictionary(static one => one.Name, BindingArgumentJson.Write);

    private QueueDefinition Definition => definition;

    /// <exception cref="FormatException">An argument is invalid.</exception>
    public static AmqpQueue Declare(bool isDurable, IReadOnlyDictionary<string, JsonNode?> arguments)
    {
        try
        {
            var table = FieldTable.Decode(BindingArguments.Of(arguments).Bytes);
            return new(new QueueDefinition(isDurable, Exclusive: false, AutoDelete: false).With(table));
        }
        catch (Exception error) when (error is AmqpException or ArgumentException)
        {
            throw new FormatException(error.Message, error);
        }
    }

    /// <summary>Null if the queue was not declared through AMQP, or its entry is malformed.</summary>
    public static AmqpQueue? Find(CatalogSnapshot catalog, string stored)
    {
        try
        {
            return catalog.Find(QueueDefinition.KeyOf(stored)) is { } entry
                && JsonSerializer.Deserialize(entry.Value.Span, AmqpJson.Default.QueueDefinition) is { } found
                    ? new(found)
                    : null;
        }
        catch (Exception error) when (error is JsonException or AmqpException)
        {
            return null;
        }
    }

    /// <summary>Why an AMQP client could not redeclare the existing queue this way; null if it could.</summary>
    public string? FindDifference(AmqpQueue existing)
    {
        try
        {
            QueueArguments.RequireEquivalent("the queue", definition, existing.Definition, static queue => queue);
            return null;
        }
        catch (AmqpException error)
        {
            return error.Message;
        }
    }

    /// <summary>Names the buffer, if one is needed. Brokers delete a buffer that no queue uses.</summary>
    public AmqpQueue WithNewBuffer(string stored)
    {
        var buffer = stored + DeadLetterRoute.BufferMarker + RandomNumberGenerator.GetHexString(8, lowercase: true);
        return definition.NeedsDeadLetterBuffer ? new(definition with { DeadLetterBuffer = buffer }) : this;
    }

    public DeadLetterRoute RouteOf(QueueName queue) => definition.RouteOf(queue);

    public QueueOptions BufferOptions(QueueName queue, string buffer, int replicas)
    {
        var route = RouteOf(queue);
        return new()
        {
            Replicas = replicas,
            Settings = QueueDefinition.Native.ToSettings(),
            Entries = [new(DeadLetterRoute.KeyOf(buffer), AmqpValues.Encode(route)) { OwnerSubscription = buffer }],
        };
    }

    public CatalogEntry ToEntry(string stored)
    {
        var value = JsonSerializer.SerializeToUtf8Bytes(definition, AmqpJson.Default.QueueDefinition);
        return new(QueueDefinition.KeyOf(stored), value) { OwnerSubscription = stored };
    }
}

/// <summary>The gateway's JSON for a queue. The native CLI cannot serialize by reflection.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(QueueDefinition))]
internal sealed partial class AmqpJson : JsonSerializerContext;
