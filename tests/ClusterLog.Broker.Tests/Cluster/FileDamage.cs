namespace ClusterLog.Broker.Tests.Cluster;

internal static class FileDamage
{
    /// <summary>Truncates a file to a fraction of its length, or deletes it if that is null.</summary>
    public static void TruncateOrDelete(string path, double? partKept)
    {
        if (partKept is null)
        {
            File.Delete(path);
            return;
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        file.SetLength((long)(file.Length * partKept.Value));
    }
}
