namespace ClusterLog.Client.Transactions;

/// <summary>A transaction that can be told of a record that failed before it was passed in.</summary>
internal interface IFailableTransaction
{
    /// <summary>Prevents the commit, unless it has been sent.</summary>
    void Fail(Exception error);
}
