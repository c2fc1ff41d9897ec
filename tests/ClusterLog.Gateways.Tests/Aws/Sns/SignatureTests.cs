using System.Net;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Amazon.SimpleNotificationService.Util;
using ClusterLog.Aws.Sns;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sns;

public sealed class SignatureTests(AwsCluster aws)
{
    [Theory]
    [InlineData("1", "Grüße")]
    [InlineData("2", "")]
    public async Task Publish_ToQueues_SignsOnceAndAnotherBrokerServesTheCertificate(string version, string subject)
    {
        var topic = (await aws.Sns[0].CreateTopicAsync("signed" + version, Token)).TopicArn;
        await aws.Sns[0].SetTopicAttributesAsync(topic, "SignatureVersion", version, Token);
        string[] urls = [await aws.CreateAsync("signed-a" + version), await aws.CreateAsync("signed-b" + version)];
        await Task.WhenAll(urls.Select(url => aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(url), Token)));

        await aws.Sns[2].PublishAsync(topic, "line\n\"two\" 😀", subject, Token);

        var first = (await aws.ReceiveAsync(urls[0], 1))[0].Body;
        var second = (await aws.ReceiveAsync(urls[1], 1))[0].Body;
        Assert.Equal(version, Message.ParseMessage(first).SignatureVersion);
        Assert.Equal(Message.ParseMessage(first).Signature, Message.ParseMessage(second).Signature);
        Assert.True(await IsValidAsync(aws, first));
        var forged = JsonNode.Parse(first)!;
        forged["TopicArn"] = topic + "-other";
        Assert.False(await IsValidAsync(aws, forged.ToJsonString()));
    }

    [Fact]
    public async Task Certificate_WrittenByAClient_IsNotServed()
    {
        var key = new CatalogKey(SigningCertificates.Kind, AclResourceType.Cluster, SecurityNames.Any, "planted");
        await aws.Native.Admin.Catalog.ChangeAsync([CatalogChange.Put(new(key, "x"u8.ToArray()))], Token);
        using var http = new HttpClient();

        using var response = await http.GetAsync(
            aws.Brokers.AwsUrl() + "/SimpleNotificationService-planted.pem", Token);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact]
    public void ChangesFor_ANewKey_DeletesOnlyExpiredAndSurplusCertificates()
    {
        var now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var key = new SigningKey(now);
        var put = Assert.Single(SigningCertificates.ChangesFor(CatalogSnapshot.Empty, key, now)).Entry;

        Assert.Empty(Deleted(2, now.AddDays(60)));
        Assert.Equal(["2", "1"], Deleted(2, now + SigningKey.CertificateLifetime + TimeSpan.FromDays(1)));
        Assert.Equal(["1"], Deleted(SigningCertificates.KeptMax, now));

        IEnumerable<string> Deleted(int count, DateTimeOffset at)
        {
            var catalog = Enumerable.Range(1, count).Aggregate(
                CatalogSnapshot.Empty,
                (all, version) => all.With(put with { Key = put.Key with { Name = $"{version}" }, Version = version }));
            return SigningCertificates.ChangesFor(catalog, key, at).SkipLast(1).Select(one => one.Entry.Key.Name);
        }
    }

    /// <summary>
    /// Validates with the AWS SDK. It downloads certificates only from AWS, so its cache gets the one that broker 1
    /// serves, and it makes no request.
    /// </summary>
    internal static async Task<bool> IsValidAsync(AwsCluster aws, string envelope)
    {
        var message = Message.ParseMessage(envelope);
        using var http = new HttpClient();
        var pem = await http.GetStringAsync(aws.Brokers.AwsUrl() + new Uri(message.SigningCertURL).AbsolutePath, Token);
        var cache = typeof(Message).GetFields(BindingFlags.NonPublic | BindingFlags.Static)
            .Select(static field => field.GetValue(null))
            .OfType<IDictionary<string, X509Certificate2>>()
            .Single();
        lock (cache)
        {
            cache[message.SigningCertURL] = X509Certificate2.CreateFromPem(pem);
            return message.IsMessageSignatureValid();
        }
    }
}
