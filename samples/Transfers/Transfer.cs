namespace Transfers;

internal sealed record Transfer(int Id, string From, string To, long Cents);
