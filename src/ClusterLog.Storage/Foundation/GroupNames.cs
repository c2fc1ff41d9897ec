using System.Globalization;
using ClusterLog.Raft;

namespace ClusterLog.Storage.Foundation;

/// <summary>Names Raft groups in messages where the metadata is not available.</summary>
internal static class GroupNames
{
    /// <summary>Returns "the metadata log" or, for example, "the partition in segments/7".</summary>
    public static string ByDirectory(GroupId group) =>
        group == GroupId.Metadata ? "the metadata log" : $"the partition in {Directory(group)}";

    /// <summary>Returns, for example, "segments/7".</summary>
    public static string Directory(GroupId group) =>
        string.Create(CultureInfo.InvariantCulture, $"{StorageLayout.SegmentsFolder}/{group.Value}");
}
