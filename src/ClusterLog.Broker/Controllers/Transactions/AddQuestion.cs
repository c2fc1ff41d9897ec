using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Transactions;

/// <summary>A participant's leader asks to be added to a transaction.</summary>
[WireRecord]
internal sealed partial record AddQuestion(GroupId Coordinator, TransactionCommand Command) : IPeerMessage<AddQuestion>;

/// <param name="Number">Of the open transaction.</param>
[WireRecord]
internal sealed partial record AddAnswer(ErrorCode Error, string Message, long Number) : IPeerMessage<AddAnswer>;
