using System.Collections.Concurrent;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Storage.Encryption;
using FASTER.core;

namespace ClusterLog.Broker.Controllers.Compaction.Keys;

/// <summary>
/// Routes checkpoint I/O through <see cref="CheckedDevice"/>. With its own devices FASTER reports a checkpoint as complete after a failed
/// write, and the manifest would then record the checksum of an incomplete file.
/// </summary>
internal sealed class CheckpointDevices(Action<string> onDamage, DataCipher? cipher) : INamedDeviceFactory, IDisposable
{
    private readonly LocalStorageNamedDeviceFactory _files = new();
    private readonly ConcurrentQueue<CheckedDevice> _opened = new();
    private string _folder = "";

    /// <inheritdoc/>
    public void Initialize(string baseName) => _files.Initialize(_folder = baseName);

    /// <inheritdoc/>
    public IDevice Get(FileDescriptor fileInfo)
    {
        var folder = Path.Combine(_folder, fileInfo.directoryName);
        Try(() => Directory.CreateDirectory(folder));
        var device = new CheckedDevice(Path.Combine(folder, fileInfo.fileName), checksums: null, onDamage, cipher);
        _opened.Enqueue(device);
        return device;
    }

    /// <inheritdoc/>
    public void Delete(FileDescriptor fileInfo) => Try(() => _files.Delete(fileInfo));

    /// <inheritdoc/>
    public IEnumerable<FileDescriptor> ListContents(string path) => _files.ListContents(path);

    /// <summary>Closes the devices of a finished checkpoint or recovery.</summary>
    public void CloseAll()
    {
        while (_opened.TryDequeue(out var device))
        {
            device.Dispose();
        }
    }

    public void Dispose() => CloseAll();

    // An exception would leave FASTER's checkpoint state machine between two phases.
    private void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            onDamage(exception.Message);
        }
    }
}
