using ClusterLog.Broker.Foundation.Options;
using ClusterLog.ObjectStorage;
using ClusterLog.Storage.Objects;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Cli.Tests.ObjectStorage;

/// <summary>Locations, credentials and errors of Azure. <see cref="AzuriteTests"/> has the rest.</summary>
public sealed class AzureAccountTests
{
    private const string Key = "AZURE_STORAGE_KEY";
    private const string ConnectionString = "AZURE_STORAGE_CONNECTION_STRING";
    private const string Secret = "c2VjcmV0";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("azure://acme/logs", "")]
    [InlineData("AZURE://acme/logs/", "")]
    [InlineData("azure://acme/logs//a b/ü.1", "a b/ü.1/")]
    [InlineData("azure://acme", null)]
    [InlineData("azure://Acme/logs", null)]
    [InlineData("azure://acme.blob.core.windows.net/logs", null)]
    [InlineData("azure://acme/logs/a/../b", null)]
    [InlineData("azure://acme/logs/a\\b", null)]
    [InlineData("azure://acme/logs/a?sig=secret", null)]
    [InlineData("https://acme.blob.core.windows.net/logs", null)]
    public void Location_Text_HasAPrefixOnlyIfValid(string location, string? prefix)
    {
        Assert.Equal(prefix is not null, StoreLocation.IsValid(location));
        Assert.Equal(prefix, AzureLocation.Parse(location)?.Prefix);
    }

    [Theory]
    [InlineData($"DefaultEndpointsProtocol=https;AccountName=acme;AccountKey={Secret}")]
    [InlineData($"acme.blob.core.windows.net/logs?sv=1&sig={Secret}")]
    [InlineData($"azure://acme/logs?sig={Secret}")]
    [InlineData("UseDevelopmentStorage=true")]
    public void Open_PastedCredentials_AreNoDirectoryAndAreNotRepeated(string location)
    {
        var error = Assert.Throws<ArgumentException>(() => ObjectStores.Open(location));

        Assert.Contains(ConnectionString, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, error.Message + TieredStorageOptions.Shown(location), StringComparison.Ordinal);
    }

    [Fact]
    public void Location_RandomPath_IsRefusedOrKeepsItsMeaningWhenPrinted()
    {
        var random = new Random(1);
        var accepted = 0;
        for (var round = 0; round < 2_000; round++)
        {
            var text = "azure://acme/logs" + random.GetString("ab/./\\?% ", random.Next(8));
            if (AzureLocation.Parse(text) is { } location)
            {
                accepted++;
                Assert.Equal(location, AzureLocation.Parse($"azure://acme/{location.Container}/{location.Prefix}"));
                Assert.DoesNotContain("./", location.Prefix, StringComparison.Ordinal);
            }
        }

        Assert.InRange(accepted, 100, 1_900);
    }

    [Theory]
    [InlineData(null, Key, Secret, "https://acme.blob.core.windows.net/")]
    [InlineData("http://127.0.0.1:1/acme", Key, Secret, "http://127.0.0.1:1/acme")]
    [InlineData(null, "AZURE_STORAGE_SERVICE_ENDPOINT", "https://acme.blob.example", "https://acme.blob.example/")]
    [InlineData("", ConnectionString, $"AccountName=acme;AccountKey={Secret}", "https://acme.blob.core.windows.net/")]
    public void Connect_Variable_SelectsTheAddress(string? endpoint, string variable, string value, string expected) =>
        Assert.Equal(new Uri(expected), AzureAccount.Connect("acme", endpoint, Only(variable, value)).Uri);

    [Theory]
    [InlineData(null, Key, $"{Secret}!", "must be an account key")]
    [InlineData(null, ConnectionString, Secret, "not a valid connection string")]
    [InlineData(null, ConnectionString, $"AccountName=other;AccountKey={Secret}", "for the account 'other'")]
    [InlineData("https://a.example", ConnectionString, $"AccountName=acme;AccountKey={Secret}", "its own endpoint")]
    [InlineData($"https://a.example/?sig={Secret}", Key, Secret, "without credentials")]
    [InlineData("http://127.0.0.1:1/acme", Key, "", "without TLS needs AZURE_STORAGE_KEY")]
    public void Connect_Mistake_IsNamedWithoutTheSecret(string? endpoint, string variable, string value, string reason)
    {
        var error = Assert.Throws<ArgumentException>(
            () => AzureAccount.Connect("acme", endpoint, Only(variable, value)));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(403, "AuthorizationPermissionMismatch", typeof(StoreAccessDeniedException))]
    [InlineData(403, "AuthenticationFailed", typeof(IOException))]
    [InlineData(404, "ContainerNotFound", typeof(IOException))]
    [InlineData(404, "BlobNotFound", typeof(FileNotFoundException))]
    [InlineData(409, "BlobArchived", typeof(IOException))]
    public async Task Read_Refused_IsMissingOnlyIfTheBlobIs(int status, string code, Type expected)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var server = builder.Build();
        server.Run(context =>
        {
            context.Response.StatusCode = status;
            context.Response.Headers["x-ms-error-code"] = code;
            context.Response.ContentType = "application/xml";
            return context.Response.WriteAsync($"<Error><Code>{code}</Code><Message>Why.</Message></Error>", Token);
        });
        await server.StartAsync(Token);
        var service = AzureAccount.Connect("acme", $"{server.Urls.Single()}/acme", Only(Key, Secret));
        using var store = new AzureObjectStore(new("acme", "logs", "prod/"), service);

        var error = await Assert.ThrowsAsync(expected, () => store.ReadAsync("a", 0, new byte[1], Token));

        var reason = expected == typeof(FileNotFoundException) ? "does not exist." : $"HTTP {status} {code}: Why.";
        Assert.Contains("azure://acme/logs/prod/a", error.Message, StringComparison.Ordinal);
        Assert.EndsWith(reason, error.Message, StringComparison.Ordinal);
    }

    private static Func<string, string?> Only(string variable, string value) => name => name == variable ? value : null;
}
