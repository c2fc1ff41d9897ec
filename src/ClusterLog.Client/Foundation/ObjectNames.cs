namespace ClusterLog.Client.Foundation;

/// <summary>Values of <see cref="ObjectDisposedException.ObjectName"/> for types in higher layers.</summary>
internal static class ObjectNames
{
    public const string Client = "ClusterLogClient";
    public const string ClientFullName = "ClusterLog.Client." + Client;
    public const string Worker = "Worker";
}
