using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The listener for SQS, SNS and Kinesis clients.</summary>
internal sealed class AwsSettings : GatewayListenerOptions
{
    [Setting("The region in ARNs for unsigned requests.")]
    public string Region { get; set; } = "us-east-1";

    [Setting("The account in ARNs and queue URLs.")]
    public string AccountId { get; set; } = "000000000000";

    [Setting("The start of queue URLs, for use behind a proxy.", DefaultText = "the request's scheme and host")]
    public string PublicUrl { get; set; } = "";

    [Setting("The address of the SQS and SNS listener from which validators fetch the certificates of SNS envelopes.",
        Flag = "--sns-certificate-url", DefaultText = "AWS's host")]
    public string SigningCertUrl { get; set; } = "";
}
