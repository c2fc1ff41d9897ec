using System.Buffers;
using System.Globalization;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Backup;

/// <summary>Identifies the cluster that a backup belongs to. A restored or recovered cluster has a new id.</summary>
/// <param name="Id">16 hexadecimal digits, as <c>cluster status</c> shows it.</param>
/// <param name="Name">Only for display, because it need not be unique.</param>
internal sealed record ClusterIdentity(string Id, string Name)
{
    public const int IdLength = 16;

    private const int EnvelopeBytes = 6;
    private const int FieldsBeforeCluster = 7;

    public static bool IsId(string text) => text.Length == IdLength && text.All(char.IsAsciiHexDigitLower);

    public static string Format(long id) => id.ToString("x16", CultureInfo.InvariantCulture);

    public static async Task<ClusterIdentity> ReadAsync(ClusterAccess access, CancellationToken cancellationToken)
    {
        var snapshot = await access.RetryAsync(
            token => access.Metadata.RefreshAsync().WaitAsync(token), cancellationToken);
        return new(Format(access.Metadata.ClusterUniqueId), snapshot.ClusterId);
    }

    /// <summary>
    /// The id in exported metadata, which is the only place where backups of release 0.2.0 have it. Brokers only append
    /// fields to that format, so the position is fixed. Null if there is no id.
    /// </summary>
    public static string? FindId(ReadOnlySequence<byte> metadata)
    {
        var reader = new WireReader(metadata.Slice(Math.Min(EnvelopeBytes, metadata.Length)));
        if (reader.ReadArrayHeader() <= FieldsBeforeCluster)
        {
            return null;
        }

        for (var i = 0; i < FieldsBeforeCluster; i++)
        {
            reader.Skip();
        }

        var id = reader.ReadArrayHeader() > 0 ? reader.ReadInt64() : 0;
        return reader.Ok && id != 0 ? Format(id) : null;
    }
}
