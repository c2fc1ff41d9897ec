namespace ClusterLog.Protocol;

/// <summary>The form of the HTTP request in which a record is pushed.</summary>
public enum PushFormat
{
    /// <summary>The body is the record's value.</summary>
    Raw = 0,

    /// <summary>The body is Google Pub/Sub's JSON envelope.</summary>
    PubSub = 1,

    /// <summary>The body is the value. Attributes and Google Pub/Sub's metadata are HTTP headers.</summary>
    PubSubHeaders = 2,
}
