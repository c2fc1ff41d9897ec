using ClusterLog.Client;

namespace Orders;

/// <summary>What a customer wants. Travels as JSON.</summary>
[MessageType("order.placed")]
internal sealed record Order(int Number, string Product, int Quantity, decimal Total)
{
    private static readonly (string Name, decimal Price)[] Products = [("apples", 0.50m), ("pears", 0.75m), ("plums", 0.25m)];

    public static Order Invent(int number)
    {
        var (product, quantity) = (Products[number % Products.Length], 1 + (number % 7));
        return new Order(number, product.Name, quantity, quantity * product.Price);
    }
}
