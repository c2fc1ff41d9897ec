using System.Buffers;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Backup;

/// <summary>The schema registry in a backup. It is read whole, and restored in parts that fit a request.</summary>
internal sealed class SchemaBackup(ClusterAccess access)
{
    private const int PartBytes = 512 << 10;
    private const int PartEntriesMax = 200;
    private const int RetiredPerPart = 10_000;

    private readonly CoordinatorClient _anyBroker = new(access, string.Empty);

    public static SchemaArchive Decode(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var archive = SchemaArchive.Read(ref reader);
        return reader.Ok
            ? archive
            : throw new InvalidDataException($"The backup's schemas are corrupt. {reader.Error}");
    }

    /// <summary>A topic's key and value subjects under its new name, and all that they reference.</summary>
    public static SchemaArchive OfTopic(SchemaArchive all, string topic, string newName)
    {
        var schemas = all.Schemas.ToDictionary(static schema => schema.Id);
        var settings = all.Settings.Where(one => TopicSubjects.TopicOf(one.Subject) == topic).ToList();
        var aliased = settings.Select(static one => one.Config.Alias).ToHashSet();
        var (referenced, versions) = (new HashSet<(string, int)>(), new List<ArchivedVersion>());

        // Backwards, each version comes before those that it references.
        foreach (var version in all.Versions.Reverse())
        {
            var count = versions.Count;
            if (TopicSubjects.TopicOf(version.Subject) == topic)
            {
                versions.Add(version with { Subject = Rename(version.Subject) });
            }

            if (referenced.Contains((version.Subject, version.Version)) || aliased.Contains(version.Subject))
            {
                versions.Add(version);
            }

            var references = versions.Count > count ? schemas[version.Id].References : [];
            referenced.UnionWith(references.Select(static one => (one.Subject, one.Version)));
        }

        return SchemaArchive.Empty with
        {
            NextId = all.NextId,
            Schemas = [.. versions.Select(version => schemas[version.Id]).Distinct()],
            Versions = [.. versions.Distinct().Reverse()],
            Settings = settings.ConvertAll(one => one with { Subject = Rename(one.Subject) }),
        };

        string Rename(string subject) => newName + subject[topic.Length..];
    }

    /// <summary>Null if the registry is unused. Call it after the cut, so that it has the id of every record.</summary>
    public async Task<byte[]?> ExportAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await _anyBroker.CallAsync<ExportSchemasRequest, ExportSchemasResponse>(
                new(), cancellationToken);
            return response.Archive is { NextId: 1, Settings: [] } ? null : Encode(response.Archive);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
        {
            // While any broker lacks the registry, the cluster has no schemas.
            return null;
        }
    }

    /// <summary>Fails if the cluster has used one of the ids for another schema. Changes nothing.</summary>
    public async Task RequireFreeIdsAsync(SchemaArchive archive, CancellationToken cancellationToken)
    {
        if (await SendAsync(VersionParts(archive), checksOnly: true, cancellationToken) is [var first, ..])
        {
            throw new ClusterLogException(
                ErrorCode.SchemaOperationNotPermitted,
                $"{first} Restore into a new cluster, before any application registers a schema there.");
        }
    }

    /// <summary>Returns what it left out, as sentences.</summary>
    public Task<List<string>> RestoreAsync(SchemaArchive archive, CancellationToken cancellationToken)
    {
        var empty = SchemaArchive.Empty with { NextId = archive.NextId };
        var parts = VersionParts(archive)
            .Concat(archive.Settings.Chunk(PartEntriesMax).Select(settings => empty with { Settings = settings }))
            .Concat(archive.Retired.Chunk(RetiredPerPart).Select(retired => empty with { Retired = retired }))

            // Last, because it forbids adding the ids up to it.
            .Append(empty with { ForgottenUpTo = archive.ForgottenUpTo });
        return SendAsync(parts, checksOnly: false, cancellationToken);
    }

    private static byte[] Encode(SchemaArchive archive)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        SchemaArchive.Write(ref writer, archive);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private static IEnumerable<SchemaArchive> VersionParts(SchemaArchive archive)
    {
        var schemas = archive.Schemas.ToDictionary(static schema => schema.Id);
        var bytes = 0L;
        return archive.Versions
            .ToLookup(version => (bytes += SizeOf(schemas[version.Id])) / PartBytes)
            .SelectMany(static versions => versions.Chunk(PartEntriesMax))
            .Select(versions => SchemaArchive.Empty with
            {
                NextId = archive.NextId,
                Schemas = [.. versions.Select(version => schemas[version.Id]).Distinct()],
                Versions = versions,
            });

        static int SizeOf(PackedSchema schema) =>
            schema.Body.Length + schema.References.Sum(static one => one.Name.Length + one.Subject.Length + 32);
    }

    private async Task<List<string>> SendAsync(
        IEnumerable<SchemaArchive> parts, bool checksOnly, CancellationToken cancellationToken)
    {
        var conflicts = new List<string>();
        foreach (var part in parts)
        {
            var response = await _anyBroker.CallAsync<RestoreSchemasRequest, RestoreSchemasResponse>(
                new(part, checksOnly), cancellationToken);
            conflicts.AddRange(response.Conflicts);
        }

        return conflicts;
    }
}
