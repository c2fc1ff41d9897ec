using System.Text.Json.Nodes;
using ClusterLog.Amqp.Policies;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>Imports and exports <c>definitions.json</c>.</summary>
internal static class DefinitionsResource
{
    private const int LoggedLinesMax = 500;

    public static ManagementRoute[] Routes(string path) =>
    [
        new("GET", path, DefinitionsExport.GetAsync),
        new("POST", path, PostAsync) { BodyBytesMax = DefinitionsText.BytesMax },
    ];

    private static async Task<ManagementReply> PostAsync(ManagementCall call)
    {
        var (isDryRun, isPartial) = (Flag(call, "dry_run"), Flag(call, "partial"));
        var targetHost = call.VirtualHostName is null ? null : call.Host.Name;

        // For the copies and the parsed form of the body.
        call.Reserve(2 * call.BodyBytes.Length);
        var bytes = await DefinitionsText.ExtractAsync(call.BodyBytes.ToArray(), call.ContentType);
        var report = new ImportReport();
        var file = new DefinitionsReader(targetHost, report).Read(DefinitionsText.Parse(bytes));
        new ImportCheck(call.HostOf, file, report).Run();
        if (file.HasPermissions && IsOpen(call))
        {
            report.Warn("access", "the file has permissions, but this cluster lets every client use every vhost");
        }

        if (report.Problems.Count > 0 && !isPartial)
        {
            return Failed(report, "Nothing was imported; add ?partial=true to import the rest.");
        }

        if (isDryRun)
        {
            report.Count("exchanges", isNew: true, file.Exchanges.Count);
            report.Count("queues", isNew: true, file.Queues.Count);
            report.Count("policies", isNew: true, file.Policies.Count);
            report.Count("bindings", isNew: true, file.Bindings.Count);
            return ManagementReply.Json(report.ToJson());
        }

        var known = report.Problems.Count;
        try
        {
            await new DefinitionsImport(call.HostOf, report).RunAsync(file, call.Aborted);
        }
        catch (ClusterLogException error)
        {
            report.Fail("the import", error.Message);
            return Failed(report, "The import is incomplete; repeat it to continue.") with { Status = 503 };
        }
        finally
        {
            Log(call, report);
        }

        return report.Problems.Count > known
            ? Failed(report, "The rest was imported; remove the causes and repeat the import.")
            : ManagementReply.Json(report.ToJson());
    }

    /// <summary>A mistyped dry run must not import anything.</summary>
    private static bool Flag(ManagementCall call, string name) => call.Query(name) is { } text
        && (bool.TryParse(text, out var value) ? value : throw JsonBody.Invalid(name, "true or false"));

    /// <summary>True unless ACLs are enforced.</summary>
    private static bool IsOpen(ManagementCall call) => call.Broker.Allows(
        call.Lease.Caller with { Session = Session.Anonymous },
        AclResourceType.Cluster,
        SecurityNames.Any,
        AclOperation.Alter);

    /// <summary>RabbitMQ's tools show only the reason, so it repeats the problems.</summary>
    private static ManagementReply Failed(ImportReport report, string outcome)
    {
        const int RepeatedMax = 20;
        var json = report.ToJson();
        var reason = $"{outcome} {HumanFormat.Count(report.Problems.Count, "problem")}: "
            + string.Join("; ", report.Problems.Take(RepeatedMax));
        json.Insert(0, "error", "bad_request");
        json.Insert(1, "reason", JsonValue.Create(reason));
        return new(report.IsDenied ? 401 : 400, json);
    }

    private static void Log(ManagementCall call, ImportReport report)
    {
        var logger = call.Services.GetRequiredService<ILogger<DefinitionsImport>>();
        var (user, lines) = (PrintableText.Shorten(call.User), report.Problems.Concat(report.Warnings).ToList());
        foreach (var line in lines.Take(LoggedLinesMax))
        {
            logger.NotImported(user, line);
        }

        if (lines.Count > LoggedLinesMax)
        {
            logger.NotImported(user, $"the response has {lines.Count - LoggedLinesMax} more lines");
        }
    }
}
