namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Push subscriptions. Per broker.</summary>
internal sealed class PushSettings
{
    [Setting("Comma-separated addresses, CIDR networks and public host names that push subscriptions may reach. Set "
        + "it on every broker.",
        Flag = "--push-allow", DefaultText = "none: push is off")]
    public string AllowedDestinations { get; set; } = "";

    [Setting("CAs of HTTPS push destinations, instead of those of the operating system.", Text = TextRewrite.File)]
    public string CaFile { get; set; } = "";
}
