namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>What was written to one block of a <see cref="Timetable"/>.</summary>
/// <param name="Number">Where it is in the file, from 0.</param>
/// <param name="Count">How many records.</param>
/// <param name="Crc">Of their bytes. It stays in memory, so that a write that was lost shows too.</param>
/// <param name="HasKeys">Whether any of them has a key. If not, they take half the bytes.</param>
internal readonly record struct TimetableBlock(int Number, int Count, uint Crc, bool HasKeys);
