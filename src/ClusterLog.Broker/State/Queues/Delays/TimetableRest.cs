namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>What a <see cref="Timetable"/> has after an exchange.</summary>
/// <param name="Count">How many records.</param>
/// <param name="First">The earliest of them, which is later than all that have come back; <see cref="DueRank.Never"/> for none.</param>
internal sealed record TimetableRest(long Count, DueRank First);
