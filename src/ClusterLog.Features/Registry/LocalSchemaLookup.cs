using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Registry;

/// <summary>
/// Resolves schema ids for a gateway in this process, which saves a native request for the most frequent lookup.
/// </summary>
internal static class LocalSchemaLookup
{
    private const string ApiName = "GetSchema";

    /// <summary>A larger schema takes the native path, which limits the threads and memory that it uses.</summary>
    private const int BytesMax = 32 << 10;

    /// <summary>Null if the native API has to wait for the controller, charge a quota or audit a denial.</summary>
    public static SubjectVersion? Find(ClientServices services, string user, IPAddress address, int id)
    {
        var (snapshot, started) = (services.Metadata.Snapshot, services.Time.GetTimestamp());
        if (!services.Metadata.HasCaughtUp || snapshot.Security.QuotaOf(user)
            is { RequestsPerSecond: > 0 } or { FetchBytesPerSecond: > 0 })
        {
            return null;
        }

        var access = services.Options.Authorization.Mode == AuthorizationMode.Off
            ? null
            : new SubjectAccess(new AccessCheck(services, user, address, ApiName));
        var version = snapshot.Schemas.VersionsOf(id)
            .FirstOrDefault(one => access?.Allows(one.Subject, AclOperation.Read) != false);
        if (version is not { Schema.UnpackedBytes: <= BytesMax })
        {
            return null;
        }

        var found = SchemaCalls.Describe(version, version.Schema.Unpack());
        services.Metrics.RequestEnded(ApiName, services.Time.GetElapsedTime(started));
        return found;
    }
}
