using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Features.Registry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Validation;

/// <summary>Checks the keys or the values of one batch against one metadata snapshot.</summary>
internal sealed class FieldCheck
{
    private readonly MetadataSnapshot _metadata;
    private readonly ParsedSchemaCache _cache;
    private readonly string _topic;
    private readonly bool _isKey;
    private readonly SchemaValidation _mode;
    private readonly SubjectStrategy _strategy;

    // The last lookup that succeeded. Most batches need only one.
    private (int Id, Guid Guid, string? RecordName, StoredVersion? Version) _last;

    private FieldCheck(ClientServices services, PartitionInfo partition, bool isKey)
    {
        var config = partition.Config;
        (_metadata, _cache, _isKey) = (services.Metadata.Snapshot, services.ParsedSchemas(), isKey);
        (_mode, _strategy) = isKey
            ? (config.KeyValidation, config.KeySubject)
            : (config.ValueValidation, config.ValueSubject);

        // The virtual host's prefix keeps queues of the same name apart, and the subject within their tenant.
        _topic = QueueNames.MayBeIn(partition.Topic)
            && QueueNameEntry.Find(_metadata.Catalog, partition.Topic) is { } given
                ? QueueNames.PrefixOf(given.VirtualHost) + given.Name
                : partition.Topic;
    }

    /// <summary>If so, a check may parse a schema or match patterns, which no socket thread must do.</summary>
    public bool NeedsParsedSchema => _mode == SchemaValidation.Payload || _strategy != SubjectStrategy.Topic;

    private SchemaStore Store => _metadata.Schemas;

    private string HeaderName => _isKey ? SchemaPayload.KeyHeader : SchemaPayload.ValueHeader;

    /// <summary>The subject. In a record strategy, with a placeholder for the record's name.</summary>
    private string Subject => field ??= SubjectOf("<record name>");

    /// <summary>The checks that a topic needs, with the newest metadata. Null where validation is off.</summary>
    public static (FieldCheck? Key, FieldCheck? Value) For(ClientServices services, PartitionInfo partition) => (
        partition.Config.KeyValidation == SchemaValidation.Off ? null : new(services, partition, isKey: true),
        partition.Config.ValueValidation == SchemaValidation.Off ? null : new(services, partition, isKey: false));

    /// <summary>Null if the record's key or value is valid or absent.</summary>
    public Problem? Check(in BatchRecord record)
    {
        if ((_isKey ? record.Key : record.Value) is not { } data)
        {
            return null;
        }

        var header = FindHeader(record.Headers);
        try
        {
            return SchemaFrame.TryRead(data.Span, header, out var frame) ? CheckFramed(frame)
                : header.IsEmpty ? CheckUnframed(data.Span)
                : Refuse($"subject '{Subject}'", $"the header {HeaderName} is not a schema id", mayBeOutdated: false);
        }
        catch (SchemaException error)
        {
            return Refuse($"subject '{Subject}'", $"its schema cannot be used: {error.Message}", mayBeOutdated: false);
        }
    }

    private ReadOnlySpan<byte> FindHeader(RecordHeader[] headers)
    {
        for (var i = headers.Length - 1; i >= 0; i--)
        {
            if (headers[i].Key == HeaderName)
            {
                return headers[i].Value.GetValueOrDefault().Span;
            }
        }

        return [];
    }

    private Problem? CheckFramed(in SchemaFrame frame)
    {
        // An unknown id gets the same answer as one that the producer may have no right to know.
        if (FindVersion(frame) is not { } version)
        {
            var id = frame.Id > 0 ? $"{frame.Id}" : $"{frame.Guid}";
            return Refuse($"subject '{Subject}'", $"schema id {id} is not a version of it", mayBeOutdated: true);
        }

        return _mode == SchemaValidation.Payload ? CheckPayload(version, frame.GetPayload(), isLatest: false) : null;
    }

    private Problem? CheckUnframed(ReadOnlySpan<byte> data)
    {
        var takesJson = _mode == SchemaValidation.Payload && _strategy == SubjectStrategy.Topic;
        var latest = _strategy == SubjectStrategy.Topic ? Store.SubjectOf(Store.Resolve(Subject)).Latest : null;
        if (takesJson && latest is { Schema.Format: SchemaFormat.Json })
        {
            return CheckPayload(latest, data, isLatest: true);
        }

        var reason = _strategy == SubjectStrategy.Topic && latest is null
            ? "the subject has no versions. Register a schema there"
            : $"it has no schema id, as a prefix or in {HeaderName}";
        return Refuse($"subject '{Subject}'", reason, takesJson);
    }

    private Problem? CheckPayload(StoredVersion version, ReadOnlySpan<byte> payload, bool isLatest) =>
        _cache.Get(version.Schema).Validate(payload) is { } reason
            ? Refuse($"subject '{version.Subject}', schema id {version.Schema.Id}", reason, mayBeOutdated: isLatest)
            : null;

    private StoredVersion? FindVersion(in SchemaFrame frame)
    {
        var isSameSchema = _last.Version is not null && _last.Id == frame.Id && _last.Guid == frame.Guid;
        if ((isSameSchema ? _last.Version!.Schema : Store.Find(frame)) is not { } schema)
        {
            return null;
        }

        var name = _strategy == SubjectStrategy.Topic ? "" : _cache.Get(schema).FindRecordName(frame.GetPayload());
        if (isSameSchema && name == _last.RecordName)
        {
            return _last.Version;
        }

        if (name is null
            || (_strategy == SubjectStrategy.Record && !IsInTopicsTenant(name))
            || Store.FindVersion(SubjectOf(name), schema) is not { IsDeleted: false } version)
        {
            return null;
        }

        _last = (frame.Id, frame.Guid, name, version);
        return version;
    }

    private bool IsInTopicsTenant(string subject) =>
        ReferenceEquals(_metadata.Security.Tenants.Of(subject), _metadata.Security.Tenants.Of(_topic));

    private string SubjectOf(string recordName) => _strategy switch
    {
        SubjectStrategy.Topic => _topic + (_isKey ? TopicSubjects.KeySuffix : TopicSubjects.ValueSuffix),
        SubjectStrategy.Record => recordName,
        _ => $"{_topic}-{recordName}",
    };

    private Problem Refuse(string schema, string reason, bool mayBeOutdated)
    {
        var text = $"The {(_isKey ? "key" : "value")} is invalid for topic '{_topic}' ({schema}): {reason}";
        return new(PrintableText.ForError(text.EndsWith('.') ? text : text + ".")!, mayBeOutdated);
    }

    /// <param name="MayBeOutdated">Whether a registration that this broker lacks could make the record valid.</param>
    public sealed record Problem(string Reason, bool MayBeOutdated);
}
