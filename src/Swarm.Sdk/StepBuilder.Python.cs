using System.Collections;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Python;

namespace Swarm.Sdk;

// The steps that call Python functions.
public sealed partial class StepBuilder
{
    /// <summary>Calls a Python function: <c>Call&lt;double&gt;("science.py:predict", model, spot)</c>.</summary>
    /// <typeparam name="TResult">The type as which its result is read; <see cref="PythonObject"/> for any.</typeparam>
    /// <param name="function">
    /// <c>FILE.py:NAME</c> for a file below the campaign's folder, which is sent with the modules that it imports, or
    /// <c>MODULE:NAME</c> for an installed module.
    /// </param>
    /// <param name="arguments">Values, futures, files and <see cref="KeywordArguments"/>.</param>
    public Future<TResult> Call<TResult>(string function, params object?[]? arguments) =>
        new(AddDraft(CallDraft.OfPython(_campaign, new(function, typeof(TResult), arguments))));

    /// <summary>Calls a Python function, and ignores its result.</summary>
    /// <inheritdoc cref="Call{TResult}(string, object[])" path="/param"/>
    public Activity Call(string function, params object?[]? arguments) =>
        AddDraft(CallDraft.OfPython(_campaign, new(function, typeof(void), arguments)));

    /// <summary>Calls a Python function for each item, in parallel.</summary>
    /// <typeparam name="TResult">The type as which each result is read.</typeparam>
    /// <param name="items">Values or futures. Each is the first argument of one call.</param>
    /// <param name="function">The function, as for <see cref="Call{TResult}(string, object[])"/>.</param>
    /// <param name="arguments">The further arguments of every call.</param>
    /// <returns>The future of the results, in the order of the items.</returns>
    public Future<TResult[]> Map<TResult>(IEnumerable items, string function, params object?[]? arguments) =>
        MapPython<TResult>(items, function, arguments);

    /// <inheritdoc cref="Map{TResult}(IEnumerable, string, object[])"/>
    public Future<TResult[]> Map<TResult>(IEnumerable<object?> items, string function, params object?[]? arguments) =>
        MapPython<TResult>(items, function, arguments);

    /// <summary>Calls a Python function for each item of a list that another function will return.</summary>
    /// <inheritdoc cref="Map{TResult}(IEnumerable, string, object[])"/>
    public Future<TResult[]> Map<TResult>(IFuture<IEnumerable> items, string function, params object?[]? arguments) =>
        MapPython<TResult>(items.Untyped, function, arguments);

    private Future<TResult[]> MapPython<TResult>(object items, string function, object?[]? arguments) =>
        new(AddDraft(CallDraft.OfPython(_campaign, new PythonCall(function, typeof(TResult), arguments), items)));
}
