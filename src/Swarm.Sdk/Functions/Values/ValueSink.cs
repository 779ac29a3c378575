using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Takes the parts of a value that are not JSON: large arrays, files, futures and functions.</summary>
internal abstract class ValueSink
{
    /// <summary>Whether a reader will get the JSON, as opposed to a hash.</summary>
    internal virtual bool IsRead => true;

    /// <param name="writer">Receives the JSON.</param>
    /// <param name="value">The value.</param>
    /// <param name="type">Its declared type.</param>
    /// <param name="objects">Knows the objects in earlier values of the call; null if there are none.</param>
    /// <exception cref="UnsendableException">The value would not arrive as it is.</exception>
    internal WrittenValue Write(Utf8JsonWriter writer, object? value, Type type, AliasFinder? objects = null)
    {
        WrittenValue written = new(type) { IsGraph = !IsRead };
        new GraphWriter(writer, this, objects ?? new(), written).Write(value);
        return written;
    }

    /// <summary>Whether a value of a declared type can have large arrays and files beside its JSON.</summary>
    internal virtual bool MayAttach(Type type) => true;

    /// <summary>Whether a value of a declared type can have aliases beside its JSON.</summary>
    internal virtual bool MayAlias(Type type) => MayAttach(type);

    /// <summary>Returns the name of the type of a part, which is not the declared one.</summary>
    internal virtual string AddType(Type type) => TypeNames.InValue(type);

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
