using System.Net;
using System.Xml.Linq;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Wire;

/// <summary>SQS as older SDKs speak it.</summary>
public sealed class QueryProtocolTests(AwsCluster aws) : IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Forms_PostedToTheQueueUrl_GetFlattenedXml()
    {
        const string Entry = "&SendMessageBatchRequestEntry.1.", Attribute = Entry + "MessageAttribute.1.";
        var url = await PostAsync(aws.Brokers.AwsUrl(), "CreateQueue&QueueName=forms&Attribute.1.Name=VisibilityTimeout&Attribute.1.Value=0&Tag.Key=k&Tag.Value=v", "QueueUrl");

        var send = $"SendMessageBatch{Entry}Id=a{Entry}MessageBody=%3C+%C3%A9%0D{Attribute}Name=n{Attribute}Value.DataType=Binary{Attribute}Value.BinaryValue=AP8%3D";
        Assert.Equal("a", await PostAsync(url, send, "SendMessageBatchResultEntry/Id"));
        Assert.Equal("< é\r", await PostAsync(url, "ReceiveMessage&WaitTimeSeconds=20", "Message/Body"));
        Assert.Equal("AP8=", await PostAsync(url, "ReceiveMessage&WaitTimeSeconds=20&MessageAttributeName.1=n", "Message/MessageAttribute/Value/BinaryValue"));
        Assert.Equal("k", await PostAsync(url, "ListQueueTags", "Tag/Key"));
        Assert.Equal("AWS.SimpleQueueService.NonExistentQueue", await PostAsync(url + "2", "PurgeQueue", "Code"));
        Assert.Equal("InvalidParameterValue", await PostAsync(url, "PurgeQueue&DryRun=true", "Code"));
    }

    [Theory]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task Request_FromAWebPage_IsForbidden(string header, string value)
    {
        _http.DefaultRequestHeaders.Add(header, value);

        Assert.Equal(HttpStatusCode.Forbidden, (await _http.GetAsync(aws.Brokers.AwsUrl() + "/?Action=ListQueues", Token)).StatusCode);
    }

    private async Task<string> PostAsync(string url, string form, string path)
    {
        using var response = await _http.PostAsync(url, new StringContent("Version=2012-11-05&Action=" + form, null, "application/x-www-form-urlencoded"), Token);
        var result = XElement.Parse(await response.Content.ReadAsStringAsync(Token)).Elements().First();
        return path.Split('/').Aggregate(result, static (parent, name) => Assert.Single(parent.Elements(), child => child.Name.LocalName == name)).Value;
    }
}
