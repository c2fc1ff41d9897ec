namespace ClusterLog.Storage.Disk;

/// <summary>
/// Tells a volume from those that were made from its snapshots. They have the same bytes, but another WWID or serial
/// number, while a volume keeps its own when it is attached to another machine.
/// </summary>
internal static class VolumeSerial
{
    private const string DevicesFolder = "/sys/dev/block";

    /// <summary>The depth of stacked devices, such as encryption on LVM on RAID on partitions.</summary>
    private const int LayersMax = 8;

    /// <summary>Of NVMe, SCSI, virtio, and devices that only have a controller's number.</summary>
    private static readonly string[] Attributes = ["wwid", "device/wwid", "serial", "device/serial"];

    /// <summary>The serials of the disks that hold a folder; null if none is known.</summary>
    public static string? Of(string path) =>
        FolderIdentity.DeviceOf(path) is { } number ? OfDevice(Path.Combine(DevicesFolder, number)) : null;

    /// <inheritdoc cref="Of"/>
    /// <param name="device">The block device's folder in sysfs, or a link to it.</param>
    public static string? OfDevice(string device)
    {
        SortedSet<string> serials = new(StringComparer.Ordinal);
        try
        {
            Collect(device, LayersMax, serials);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The serials of only some disks would look like another volume.
            return null;
        }

        return serials.Count > 0 ? string.Join(',', serials) : null;
    }

    private static void Collect(string device, int layersLeft, SortedSet<string> serials)
    {
        // Network file systems, ZFS and btrfs have no such folder.
        if (layersLeft == 0 || !Directory.Exists(device))
        {
            return;
        }

        device = Directory.ResolveLinkTarget(device, returnFinalTarget: true)?.FullName ?? device;
        if (File.Exists(Path.Combine(device, "partition")))
        {
            device = Path.GetDirectoryName(device)!;
        }

        if (Attributes.Select(name => Read(Path.Combine(device, name))).FirstOrDefault(IsSet) is { } serial)
        {
            serials.Add(serial);
            return;
        }

        var lower = Path.Combine(device, "slaves");
        foreach (var next in Directory.Exists(lower) ? Directory.GetDirectories(lower) : [])
        {
            Collect(next, layersLeft - 1, serials);
        }

        static bool IsSet(string text) => text.Length > 0;
    }

    private static string Read(string attribute)
    {
        try
        {
            return File.Exists(attribute) ? File.ReadAllText(attribute).Trim() : string.Empty;
        }
        catch (IOException)
        {
            // Drivers list an attribute even if the device has no value for it, and fail the read.
            return string.Empty;
        }
    }
}
