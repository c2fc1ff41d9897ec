using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class SchemaRestoreTests : BackupTestBase
{
    private SchemaAdmin Registry => Client.Admin.Schemas;

    [Fact]
    public async Task Restore_OfTheCluster_KeepsIdsAndSettingsAndReusesNoId()
    {
        await CreateBackupAsync();
        var before = await DescribeAsync();

        await ReplaceClusterAsync();
        var result = await BackupAsync("restore");

        Assert.Equal(before, await DescribeAsync());
        Assert.DoesNotContain("chema", result.GetProperty("notRestored").GetRawText(), StringComparison.Ordinal);
        Assert.Equal(SchemaCompatibility.Full, (await Registry.GetConfigAsync("t-value", false, Token)).Compatibility);
        Assert.Equal(100_005, (await RegisterAsync("new", Fixed("New"))).Id);
        await Registry.SetModeAsync("import", SchemaMode.Import, cancellationToken: Token);
        var reuse = await Assert.ThrowsAsync<ClusterLogException>(
            () => Registry.RegisterAsync("import", Fixed("Import"), id: 4, cancellationToken: Token));
        Assert.Equal(ErrorCode.SchemaOperationNotPermitted, reuse.Code);

        await BackupAsync("restore", "--topic", "t", "--as", "copy");
        Assert.Equal(2, (await Registry.GetVersionAsync("copy-value", cancellationToken: Token)).Id);
    }

    [Fact]
    public async Task Restore_WhereAnIdIsTaken_RefusesTheClusterAndWarnsForATopic()
    {
        await CreateBackupAsync();
        await ReplaceClusterAsync();
        await RegisterAsync("early", Fixed("Early"));

        await AssertFailsAsync("has used its id for another schema", "restore");
        var omitted = (await BackupAsync("restore", "--topic", "t")).GetProperty("notRestored").GetRawText();

        Assert.Contains("Schema 1 (version 1", omitted, StringComparison.Ordinal);
        Assert.Contains("a schema that it references is missing", omitted, StringComparison.Ordinal);
        Assert.Equal(["early"], await Registry.ListSubjectsAsync(null, DeletedSchemas.Include, Token));
        Assert.Equal(5, (await RegisterAsync("new", Fixed("New"))).Id);
    }

    private static SchemaDefinition Fixed(string name) =>
        new(SchemaFormat.Avro, $$"""{"type":"fixed","name":"{{name}}","size":1}""");

    private Task<SubjectVersion> RegisterAsync(string subject, SchemaDefinition schema) =>
        Registry.RegisterAsync(subject, schema, cancellationToken: Token);

    private async Task CreateBackupAsync()
    {
        await RegisterAsync("common", Fixed("Common"));
        await RegisterAsync(
            "t-value", new(SchemaFormat.Avro, """["null","Common"]""") { References = [new("Common", "common", 1)] });
        await Registry.UpdateConfigAsync("t-value", new() { Compatibility = SchemaCompatibility.Full }, Token);
        foreach (var subject in new[] { "Soft", "Gone" })
        {
            await RegisterAsync(subject, Fixed(subject));
            await Registry.DeleteSubjectAsync(subject, permanent: false, Token);
        }

        await Registry.DeleteSubjectAsync("Gone", permanent: true, Token);
        await BackupAsync("create");
    }

    private async Task<string[]> DescribeAsync()
    {
        var all = await Registry.ListAsync(
            new() { Deleted = DeletedSchemas.Include, IncludeDefinitions = true }, Token);
        return [.. all.Select(
            one => $"{one.Subject} {one.Version} {one.Id} {one.Guid} {one.IsDeleted} {one.Schema.Text}")];
    }
}
