using System.Diagnostics;
using System.Text;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Support;

namespace ClusterLog.Storage.Tests;

/// <summary>What storage relies on, on each implementation of a real disk.</summary>
public sealed class LocalDiskTests : IDisposable
{
    private static readonly string[] Kinds =
        OperatingSystem.IsLinux() ? ["linux", "portable", "windows"] : OperatingSystem.IsWindows() ? ["windows"] : ["portable"];

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Disks => [.. Kinds];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Disks))]
    public void Lock_WhileHeld_ExcludesEveryImplementation(string kind)
    {
        Assert.Null(Create(kind).LockForReading());
        using (Create(kind).Lock())
        {
            foreach (var other in Kinds.Select(Create))
            {
                var error = Assert.Throws<DataDirectoryException>(other.Lock);
                Assert.Contains($"(pid {Environment.ProcessId})", error.Message, StringComparison.Ordinal);
                Assert.Throws<DataDirectoryException>(other.LockForReading);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public async Task Lock_ReleasedWhileChildProcessesStart_CanBeTakenAgain(string kind)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows does not fork.");
        var children = Task.Factory.StartNew(StartChildren, TaskCreationOptions.LongRunning);
        Write(Create(kind), "LOCK", "1");
        do
        {
            using var held = Create(kind).LockForReading();
            Assert.NotNull(held);
        }
        while (!children.IsCompleted);
        await children;

        static void StartChildren()
        {
            for (var i = 0; i < 30; i++)
            {
                using var child = Process.Start("true");
                child.WaitForExit();
            }
        }
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void LockForReading_WhileHeld_ExcludesWriters(string kind)
    {
        Write(Create(kind), "LOCK", "1");
        using var held = Create(kind).LockForReading();
        Assert.All(Kinds, other => Assert.Throws<DataDirectoryException>(Create(other).Lock));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Lock_Released_ClosesCachedFiles(string kind)
    {
        var disk = Create(kind);
        var held = disk.Lock();
        Write(disk, "a.log", "old");
        var cached = disk.Open("a.log", FileUse.Read);
        cached.Dispose();
        Assert.Equal("old", Read(cached));
        held.Dispose();
        Assert.Throws<ObjectDisposedException>(() => Read(cached));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Delete_WhileRead_FreesTheNameAndTheDirectory(string kind)
    {
        var disk = Create(kind);
        disk.CreateDirectory("group");
        Write(disk, "group/a.log", "old");
        using (var reader = disk.Open("group/a.log", FileUse.Read))
        {
            disk.Delete("group/a.log");
            Assert.Empty(disk.ListFiles("group"));
            disk.DeleteDirectory("group");
            Assert.Throws<FileNotFoundException>(() => disk.Open("group/a.log", FileUse.Read));
            Assert.Equal("old", Read(reader));
        }

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Rename_OpenFileOverCachedFile_ReplacesIt(string kind)
    {
        var disk = Create(kind);
        Write(disk, "a.log", "old");
        Write(disk, "b.log", "new");
        disk.Open("a.log", FileUse.Read).Dispose();
        using var source = disk.Open("b.log", FileUse.Read);
        disk.Rename("b.log", "a.log");
        Assert.Equal(("new", "new"), (Read(source), TextFile.Read(disk, "a.log", 16)));
        Assert.Throws<FileNotFoundException>(() => disk.Rename("b.log", "a.log"));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Open_Create_TruncatesAndIsPrivateToTheOwner(string kind)
    {
        var disk = Create(kind);
        Write(disk, "a", "longer");
        Write(disk, "a", "new");
        Assert.Equal("new", TextFile.Read(disk, "a", 16));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_folder.Path, "a")));
        }
    }

    [Fact]
    public void WindowsDisk_FileLockedByAScanner_RetriesUntilReleasedOrGivesUp()
    {
        using var scanner = File.Open(Path.Combine(_folder.Path, "a"), FileMode.Create, FileAccess.Write, FileShare.None);
        var retries = 0;
        Assert.Throws<IOException>(() => new WindowsDisk(_folder.Path, WalSyncMode.Auto) { Backoff = () => retries++ }.Delete("a"));
        Assert.Equal(200, retries);

        var disk = new WindowsDisk(_folder.Path, WalSyncMode.Auto) { Backoff = scanner.Dispose };
        disk.Rename("a", "b");
        Assert.Equal(["b"], disk.ListFiles(""));
    }

    [Fact]
    public void WindowsDisk_TargetBeingRead_IsReplaced()
    {
        IStorageFile? reader = null;
        var disk = new WindowsDisk(_folder.Path, WalSyncMode.Auto, filesOpenMax: 8) { Backoff = () => reader!.Dispose() };
        Write(disk, "a.log", "old");
        using var opened = reader = disk.Open("a.log", FileUse.Read);
        TextFile.Replace(disk, "a.log", "new");
        Assert.Equal("new", TextFile.Read(disk, "a.log", 16));
    }

    [Fact]
    public void WindowsDisk_Lock_FinishesInterruptedDeletes()
    {
        var disk = Create("windows");
        Write(disk, $"{Guid.Empty:N}.deleted", "old");
        Write(disk, "notes.deleted", "not ours");
        using var held = disk.Lock();
        Assert.Equal(["LOCK", "notes.deleted"], disk.ListFiles("").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Validate_DirectSyncWithPortableIo_IsRejected()
    {
        var options = new StorageOptions { DataDirectory = "data", IsPortable = true, WalSyncMode = WalSyncMode.DirectSync };
        Assert.Contains("portable I/O", Assert.Single(options.Validate()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1", true)]
    [InlineData("True ", true)]
    [InlineData("", false)]
    [InlineData("0", false)]
    [InlineData("false", false)]
    [InlineData("maybe", null)]
    public void PortableIo_Parse_AcceptsOnlyBooleans(string text, bool? expected) => Assert.Equal(expected, PortableIo.Parse(text));

    private static void Write(LocalDisk disk, string path, string text)
    {
        using var file = disk.Open(path, FileUse.Create);
        file.WriteAt(0, Encoding.UTF8.GetBytes(text));
    }

    private static string Read(IStorageFile file)
    {
        var bytes = new byte[16];
        return Encoding.UTF8.GetString(bytes, 0, file.ReadAt(0, bytes));
    }

    private LocalDisk Create(string kind) => kind switch
    {
        "linux" => new LinuxDisk(_folder.Path, WalSyncMode.Auto, filesOpenMax: 8),
        "portable" => new PortableDisk(_folder.Path, WalSyncMode.Auto, filesOpenMax: 8),
        _ => new WindowsDisk(_folder.Path, WalSyncMode.Auto, filesOpenMax: 8),
    };
}
