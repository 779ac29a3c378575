using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Takes the parts of a value that are not JSON: large arrays, files, futures and functions.</summary>
internal abstract class ValueSink
{
    [ThreadStatic]
    private static ValueSink? s_current;

    /// <summary>The sink of the value that this thread is writing. Converters have no other context.</summary>
    internal static ValueSink Current => s_current!;

    /// <exception cref="UnsendableException">The value would not arrive as it is.</exception>
    internal void Write(Utf8JsonWriter writer, object? value, Type type)
    {
        (ValueSink? outer, s_current) = (s_current, this);
        try
        {
            JsonSerializer.Serialize(writer, value, ValueContracts.Of(type));
        }
        catch (JsonException cycle)
        {
            throw new UnsendableException(
                $"it refers to itself, or is nested more than {ValueContracts.MaxDepth} levels deep",
                "use indexes in place of references",
                cycle);
        }
        catch (ArgumentException large) when (large.Message.StartsWith("The JSON value of", StringComparison.Ordinal))
        {
            throw new UnsendableException("a string has more than 166 million characters", "use a file", large);
        }
        finally
        {
            s_current = outer;
        }
    }

    /// <summary>Stores a large array, and returns the path of its file.</summary>
    internal abstract string AddArray(Array array);

    /// <summary>Takes an object of one of <see cref="FileConverter.Types"/>, and returns its path.</summary>
    internal abstract string AddFile(object file);

    /// <summary>Returns the <see cref="Source"/> of a future's value.</summary>
    internal virtual JsonNode AddFuture(Future future) => throw OnlyForArguments();

    /// <summary>Returns the description of a function.</summary>
    internal virtual JsonNode AddFunction(Delegate function) => throw OnlyForArguments();

    internal static UnsendableException OnlyForArguments() =>
        new("a result cannot hold a future or a function", "return the values that they give");
}
