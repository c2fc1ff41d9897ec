using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Features.Links;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class LinkValidationTests
{
    private static readonly LinkDefinition Link = new("old", LinkProtocol.Kafka, ["a:1", "[::1]:2"], ["orders.*"]);

    [Fact]
    public void Validate_BadDefinitions_SaysWhatIsWrongWithoutRepeatingSecrets()
    {
        var oauth = Link with { User = "app", Mechanism = "OAUTHBEARER", TokenUrl = "https://issuer/token" };
        (LinkDefinition Link, string Expected)[] cases =
        [
            (Link with { Name = "a b" }, "form of a topic name"),
            (Link with { Protocol = (LinkProtocol)9 }, "is unknown"),
            (Link with { Bootstrap = [] }, "bootstrap addresses"),
            (Link with { Bootstrap = ["a"] }, "host:port"),
            (Link with { Bootstrap = ["a:1,b:1"] }, "host:port"),
            (Link with { Bootstrap = ["ann:hunter2@a:1"] }, "user or password"),
            (Link with { Topics = [] }, "at least one topic"),
            (Link with { ExcludedTopics = ["a|b"] }, "regular expression"),
            (Link with { Groups = ["a\n"] }, "'a\\n'"),
            (Link with { Groups = [.. Enumerable.Repeat("*", LinkLimits.PatternsMax + 1)] }, "at most 1000 patterns"),
            (Link with { BytesPerSecond = -1 }, "bandwidth"),
            (Link with { Replicas = 8 }, "replica count"),
            (Link with { User = "ann", Mechanism = "GSSAPI" }, "mechanism must be"),
            (Link with { Mechanism = "PLAIN" }, "needs a user"),
            (Link with { User = "ann" }, "password of user 'ann' is missing"),
            (oauth with { Mechanism = "" }, "need the OAUTHBEARER mechanism"),
            (oauth with { TokenUrl = "https://app:hunter2@issuer" }, "token URL without credentials"),
            (oauth with { Protocol = LinkProtocol.ClusterLog }, "only for Kafka"),
            (oauth with { SaslExtensions = "a=b,auth=c" }, "name=value"),
            (oauth with { SaslExtensions = "a=b\u0001" }, "name=value"),
            (Link with { RegistryUrl = "http://ann:hunter2@r" }, "without credentials"),
            (Link with { RegistryUrl = "/registry" }, "http or https"),
            (Link with { RegistryUser = "ann" }, "needs a registry URL"),
            (Link with { CaCertificates = "x" }, "need TLS"),
            (Link with { UsesTls = true, CaCertificates = "x" }, "complete PEM"),
        ];
        Assert.All(cases, one => AssertInvalid(one.Link, new(), one.Expected));
        LinkValidation.Validate(Link with { User = "ann", Mechanism = "PLAIN" }, new() { Password = "p" });
    }

    [Fact]
    public void Validate_ClientCertificate_NeedsItsOwnKeyApart()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(70));
        var pem = certificate.ExportCertificatePem() + "\n";
        var link = Link with { UsesTls = true, CaCertificates = pem + pem, ClientCertificate = pem };
        var secrets = new LinkSecrets { ClientKey = key.ExportPkcs8PrivateKeyPem() };

        LinkValidation.Validate(link, secrets);

        AssertInvalid(link, new() { ClientKey = other.ExportPkcs8PrivateKeyPem() }, "key of the first client");
        AssertInvalid(link with { ClientCertificate = pem + secrets.ClientKey }, secrets, "include a private key");
        AssertInvalid(link with { CaCertificates = pem + pem[..100] }, secrets, "complete PEM");
    }

    [Theory]
    [InlineData("a,::1", null)]
    [InlineData("a,[::1]:2", "b:443 is not")]
    [InlineData("", "a:1 is not")]
    [InlineData("a:1", "[::1]:2 is not")]
    [InlineData("a:1,[::1]:2", "a:443 is not")]
    public void RequireAllowed_EveryAddress_MustBeListed(string allowed, string? expected)
    {
        var link = Link with { RegistryUrl = "https://a/registry", TokenUrl = "https://b/token" };

        var error = Record.Exception(() => LinkValidation.RequireAllowed(link, allowed));

        Assert.Equal(expected, error?.Message.Split(" in the brokers' Links.AllowedSources")[0]);
    }

    // Only the list is consulted; nothing connects to these addresses.
    [Theory]
    [InlineData("k.example", "10.1.2.3", true)]
    [InlineData("k.example", "::ffff:192.168.0.1", true)]
    [InlineData("k.example", "127.0.0.1", true)]
    [InlineData("*.example", "fd12::1", true)]
    [InlineData("*.example", "127.0.0.1", false)]
    [InlineData("other.example", "10.1.2.3", false)]
    [InlineData("*", "10.1.2.3", false)]
    [InlineData("*", "203.0.113.1", true)]
    [InlineData("k.example", "169.254.1.1", false)]
    [InlineData("k.example", "fe80::1", false)]
    [InlineData("k.example", "fd00:ec2::1", false)]
    [InlineData("k.example", "0.0.0.0", false)]
    public void ParseSources_AName_AllowsPrivateButNotLinkLocalAddresses(string list, string address, bool expected) =>
        Assert.Equal(expected, DestinationList.ParseSources(list)!.Allows("k.example", 1, IPAddress.Parse(address)));

    [Fact]
    public void Fit_HugeDescription_KeepsEveryPartitionAndTheWorstFindings()
    {
        var text = new string('x', 900);
        var partition = new MirrorPartition(0, 1, 2, 3, 4) { Error = text };
        var mirror = new MirrorDescription("t", MirrorState.Copying, [.. Enumerable.Repeat(partition, 50_000)]);
        var findings = Enumerable.Repeat(new LinkFinding(FindingSeverity.Info, "topic", "t", text), 5_000)
            .Append(new(FindingSeverity.Error, "topic", "t", "bad\u001b"));

        var fitted = LinkReport.Fit(new LinkDescription(Link, [mirror], [.. findings]));

        var partitions = fitted.Mirrors[0].Partitions;
        Assert.Equal((50_000, text, "(omitted)"), (partitions.Count, partitions[0].Error, partitions[^1].Error));
        Assert.Equal("bad\\u001b", fitted.Findings[0].Message);
        Assert.Equal($"{5_002 - fitted.Findings.Count} more findings are not listed.", fitted.Findings[^1].Message);
        var size = partitions.Sum(one => one.Error.Length + 50) + fitted.Findings.Sum(one => one.Message.Length + 20);
        Assert.InRange(size, 0, ProtocolLimits.FrameBytesMax);
    }

    private static void AssertInvalid(LinkDefinition link, LinkSecrets secrets, string expected)
    {
        var error = Assert.Throws<BrokerException>(() => LinkValidation.Validate(link, secrets));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.Message, StringComparison.Ordinal);
    }
}
