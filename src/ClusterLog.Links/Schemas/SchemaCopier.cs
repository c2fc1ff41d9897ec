using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Links.Checking;
using ClusterLog.Links.Native;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Schemas;

/// <summary>Copies the source's schemas with their ids. <see cref="SchemaMerge"/> decides what changes.</summary>
internal sealed class SchemaCopier : IStateCopier, IDisposable
{
    private const string RegistryTopic = "_schemas";

    private readonly SourceContext _context;
    private readonly ILinkSource _source;
    private readonly ISourceRegistry? _registry;
    private readonly RegistryScan? _scan;
    private bool _hasReservedIds;

    public SchemaCopier(SourceContext context, ILinkSource source)
    {
        (_context, _source, _registry) = (context, source, Open(context, source));
        _scan = _registry is null ? null : new(_registry);
    }

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    private ClientServices Services => _context.Services;

    public void Dispose() => (_registry as IDisposable)?.Dispose();

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        if (_scan is null)
        {
            return;
        }

        try
        {
            SchemaMerge merge;
            do
            {
                await _scan.RefreshAsync(rereadsAll: round.Final.Count > 0, cancellationToken);
                merge = await StoreAsync(round.Link, _scan, cancellationToken);
            }
            while (_scan.HasMore);

            Report(_scan, merge, findings);
        }
        catch (SourceException error)
        {
            // What arrived before the failure may be all that a failover gets.
            await (_scan.Subjects.IsEmpty ? Task.CompletedTask : StoreAsync(round.Link, _scan, cancellationToken));
            const string Remedy = " To go on without its latest schemas, turn the link's schemas off, or fail over.";
            throw new SourceException(error.Message + (round.Final.Count > 0 ? Remedy : ""), error);
        }
    }

    public async Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        if (_registry is not null)
        {
            var scan = new RegistryScan(_registry);
            List<ArchivedVersion> missing = [];
            var merge = new SchemaMerge(scan, Services.Metadata.Snapshot, existing ?? new(0, _context.Definition));
            do
            {
                await scan.RefreshAsync(rereadsAll: true, cancellationToken);
                missing.AddRange(merge.AddVersions().SelectMany(static command => command.Part.Versions));
                scan.DropTexts();
            }
            while (scan.HasMore);

            merge.Follow(Services.MetadataService.NextChangeId);
            if (new CheckScope(cluster, existing, Services.Metadata.Snapshot).HasEnded)
            {
                missing.ForEach(version => findings.Add(new(
                    FindingSeverity.Warning,
                    "schema",
                    version.Subject,
                    $"Version {version.Version} exists only at the source, and the link no longer copies schemas.")));
            }
            else
            {
                findings.Add(FindingList.Summary("schema", HumanFormat.Count(scan.Subjects.Count, "subject")));
            }

            Report(scan, merge, findings);
        }
        else if (_context.Definition is { Protocol: LinkProtocol.Kafka, CopiesSchemas: true }
            && (await _source.LocateAsync([RegistryTopic], cancellationToken)).Topics.ContainsKey(RegistryTopic))
        {
            const string Message = $"The source has a topic {RegistryTopic}, so it probably has a schema registry. "
                + "Give the link its URL, or records that name a schema cannot be decoded here.";
            findings.Add(new(FindingSeverity.Warning, "schema", "", Message));
        }
    }

    private static ISourceRegistry? Open(SourceContext context, ILinkSource source) => context.Definition switch
    {
        { CopiesSchemas: false } => null,
        { Protocol: LinkProtocol.Kafka, RegistryUrl.Length: > 0 } => new RestRegistry(context),
        _ => source is NativeSource native ? new NativeRegistry(() => native.Client.Admin.Schemas) : null,
    };

    private static void Report(RegistryScan scan, SchemaMerge merge, ICollection<LinkFinding> findings)
    {
        if (scan.IsDenied)
        {
            findings.Add(Finding(FindingSeverity.Error, "", "None are copied: the link's user may not list subjects."));
        }

        var subjects = scan.Subjects.OrderBy(static subject => subject.Key, StringComparer.Ordinal).ToList();
        var denied = subjects.Where(static subject => subject.Value.IsDenied).Select(static subject =>
            Finding(FindingSeverity.Error, subject.Key, "It is not copied: the link's user may not read it."));
        var refused =
            from subject in subjects
            from version in subject.Value.Versions
            where version.Value.Problem is not null
            let id = version.Value.Id > 0 ? $" (schema {version.Value.Id})" : ""
            let message = $"Version {version.Key}{id} is not copied. {version.Value.Problem}"
            select Finding(FindingSeverity.Error, subject.Key, message);
        var ruled = subjects.Where(static subject => subject.Value.Versions.Values.Any(static one => one.HasRules))
            .Select(static subject => Finding(
                FindingSeverity.Error,
                subject.Key,
                "It is copied without its rule set, so clients here neither migrate nor encrypt or decrypt fields."));
        var kept = merge.KeptConfigs.Select(static subject => Finding(
            FindingSeverity.Warning,
            subject,
            "The compatibility settings differ. Those of this cluster stay, because it has schemas of its own there."));
        denied.Concat(refused).Concat(ruled).Concat(kept).ToList().ForEach(findings.Add);

        static LinkFinding Finding(FindingSeverity severity, string subject, string message) =>
            new(severity, "schema", PrintableText.Shorten(subject), message);
    }

    private async Task<SchemaMerge> StoreAsync(LinkInfo link, RegistryScan scan, CancellationToken token)
    {
        var merge = new SchemaMerge(scan, Services.Metadata.Snapshot, link);
        if (!_hasReservedIds && merge.ReserveIds() is { } reserve)
        {
            await CommitAsync(reserve, "", $"assign schema ids from {reserve.Part.NextId} on");
        }

        _hasReservedIds = true;
        foreach (var command in merge.AddVersions())
        {
            await CommitAsync(command, "", $"copy {HumanFormat.Count(command.Part.Versions.Count, "schema version")}");
            if (RestoreRules.FindConflicts(Services.Metadata.Snapshot.Schemas, command.Part, isMerged: true).Any())
            {
                // The next round plans again, and then reports the conflict.
                throw new BrokerException(ErrorCode.CatalogConflict, "The schemas here have changed during the copy.");
            }
        }

        scan.DropTexts();
        foreach (var (command, subject, action) in merge.Follow(Services.MetadataService.NextChangeId))
        {
            await CommitAsync(command, subject, action);
        }

        return merge;

        async Task CommitAsync(SchemaCommand command, string subject, string action)
        {
            await Services.MetadataService.CommitAsync(command, Services.AdminTimeout(0), token);
            var resource = subject.Length == 0 ? "cluster" : $"subject:{subject}";
            Services.Audit.RecordCopy(link.Name, "CopySchemas", resource, action);
        }
    }
}
