namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The listener for SQS, SNS and Kinesis clients.</summary>
internal sealed class AwsSettings : GatewayListenerOptions
{
    /// <summary>The region in ARNs for unsigned requests.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>The account in ARNs and queue URLs.</summary>
    public string AccountId { get; set; } = "000000000000";

    /// <summary>The start of queue URLs. Empty: the scheme and host of the request.</summary>
    public string PublicUrl { get; set; } = "";

    /// <summary>The start of the SigningCertURL in SNS envelopes. Empty: AWS's host for the region.</summary>
    public string SigningCertUrl { get; set; } = "";
}
