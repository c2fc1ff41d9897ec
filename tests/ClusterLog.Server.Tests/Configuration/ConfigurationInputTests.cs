using System.Collections;
using System.Text;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Tests.Configuration;

public sealed class ConfigurationInputTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("Storage.ScrubInterval", "24:00:00", "24 h")]
    [InlineData("Storage.ScrubInterval", "1w", "168 h")]
    [InlineData("Storage.MinFreeBytes", "1Gi", "1 GiB")]
    [InlineData("Limits.ConnectionsMax", "2500.0", "2500")]
    [InlineData("Limits.ConnectionsMax", "2,500", "2500")]
    [InlineData("Limits.ConnectionsMax", "2.5e+03", "2500")]
    [InlineData("Log.Level", "info", "information")]
    [InlineData("Log.Level", "WARN", "warning")]
    [InlineData("ClientListen", "tcp://127.0.0.1:9400", "127.0.0.1:9400")]
    [InlineData("HttpListen", "http://[::1]:9402/", "[::1]:9402")]
    [InlineData("Cluster", "1=PLAINTEXT://a:1", "1=a:1")]
    public void Load_AlternativeSpelling_IsAccepted(string path, string text, string expected)
    {
        var loaded = Load(path, text);
        Assert.Empty(loaded.Errors);
        Assert.Equal(expected, SettingTable.Find(path)!.Read(loaded.Options));
    }

    [Theory]
    [InlineData("Storage.ScrubInterval", "1M", "M is ambiguous")]
    [InlineData("Limits.ConnectionsMax", "2.000", "a whole number")]
    [InlineData("Limits.ConnectionsMax", "2,5", "a whole number")]
    [InlineData("ClientListen", "ssl://127.0.0.1:9400", "HOST:PORT")]
    public void Load_MisleadingValue_IsRejected(string path, string text, string expected) =>
        Assert.Contains(expected, Assert.Single(Load(path, text).Errors).Allowed, StringComparison.Ordinal);

    [Theory]
    [InlineData("{\n\"BrokerId\": 1\n  \"Rack\": \"a\"}", "invalid JSON at line 3, column 3")]
    [InlineData("{\"Rack\": \"\\ud800\"}", "surrogate")]
    [InlineData("\n", "an empty file")]
    public void Load_UnreadableFile_ReportsOneError(string json, string expected)
    {
        var error = Assert.Single(ConfigurationLoader.Load(JsonSource.Parse("a.json", json)).Errors);
        Assert.Contains(expected, error.Found, StringComparison.Ordinal);
        Assert.DoesNotContain("LineNumber", error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_FileOrDeviceOverTheLimit_NamesTheLimit()
    {
        File.WriteAllText(_file, "{}".PadRight(JsonSource.FileBytesMax));
        Assert.Empty(JsonSource.Read(_file).Errors);

        File.AppendAllText(_file, " ");
        Assert.All([_file, "/dev/zero"], path =>
            Assert.Equal("more than the limit of 1 MiB", Assert.Single(JsonSource.Read(path).Errors).Found));
    }

    [Theory]
    [InlineData("utf-8", "süd", 0)]
    [InlineData("utf-16", "süd", 0)]
    [InlineData("latin1", "s\ufffdd", 1)]
    public void Read_Encoding_IsDetectedOrWarnedAbout(string encoding, string expected, int warnings)
    {
        File.WriteAllText(_file, """{ "Rack": "süd" }""", Encoding.GetEncoding(encoding));
        var content = JsonSource.Read(_file);
        Assert.Equal((expected, warnings), (Assert.Single(content.Values).Text, content.Warnings.Count));
    }

    [Theory]
    [InlineData("CLUSTERLOG_DATADIRECTORY", "CLUSTERLOG__DataDirectory")]
    [InlineData("CLUSTER_LOG_DATA_DIR", "CLUSTERLOG__DataDirectory")]
    [InlineData("clusterlog_log__levl", "CLUSTERLOG__Log__Level")]
    [InlineData("CLUSTERLOG_JOIN_TOKEN", "CLUSTERLOG__JoinToken")]
    [InlineData("CLUSTERLOG__JoinToken", null)]
    [InlineData("CLUSTERLOG_BOOTSTRAP", null)]
    [InlineData("CLUSTERLOG_SEEDS", null)]
    [InlineData("CLUSTERLOG", null)]
    [InlineData("CLUSTERLOG_SERVICE_HOST", null)]
    [InlineData("CLUSTERLOG_PORT_9400_TCP_ADDR", null)]
    [InlineData("CLUSTERLOG_CLIENT_ADVERTISED_PORT", null)]
    public void Variables_OnlyMisspelledSettings_AreWarnedAbout(string name, string? intended) => Assert.Equal(
        intended is null ? [] : [$"the variable {name} is ignored; did you mean {intended}?"],
        ConfigurationLoader.Load(EnvironmentSource.Read(new Hashtable { [name] = "secret" })).Warnings);

    [Fact]
    public async Task Run_TildeInDataDirectories_IsHomeUnlessTheLiteralDirectoryExists()
    {
        var existing = "~/" + Path.GetFileName(_file);
        var literal = Directory.CreateDirectory(Path.Join(Path.GetTempPath(), existing));
        try
        {
            await using var server = ServerProcess.Start(
                [("HOME", "/home/someone")],
                ["run", "--broker-id", "1", "--cluster", "1=a:1", "--data-dir", $"{existing}, ~/new", "--print-config"]);

            Assert.Equal(0, await server.ExitCodeAsync(TestContext.Current.CancellationToken));
            Assert.Contains(server.Output, line => line.Contains($"= {existing},/home/someone/new ", StringComparison.Ordinal));
            Assert.Contains($"warning: the data directory {existing}", Assert.Single(server.Error), StringComparison.Ordinal);
        }
        finally
        {
            literal.Delete();
            if (!literal.Parent!.EnumerateFileSystemInfos().Any())
            {
                literal.Parent.Delete();
            }
        }
    }

    private static LoadedConfiguration Load(string path, string text) => ConfigurationLoader.Load(
        JsonSource.Parse("a.json", """{ "BrokerId": 1, "Cluster": "1=127.0.0.1:9401" }"""),
        new SourceContent([new ConfiguredValue(path, text, path)], []));
}
