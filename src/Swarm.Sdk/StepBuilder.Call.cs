using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Graph;

namespace Swarm.Sdk;

// The steps that call C# functions. An overload for a future outranks one for a value, because a lambda may fit both.
public sealed partial class StepBuilder
{
    /// <summary>
    /// Adds an activity that calls a method, a local function or a lambda. Its arguments and the variables that it
    /// captures are sent to it; the futures and files among them are its inputs.
    /// </summary>
    /// <remarks>
    /// The step runs even if its future is unused; in a project, assign it to <c>_</c> to avoid the warning CS4014. A
    /// function must wait for the processes that it starts. It gets the whole build of its program, with native
    /// libraries and up to 1,000 data files of 256 MiB in all, and finds those by <c>AppContext.BaseDirectory</c>. It
    /// may use any version of a package that Swarm uses too. A staged file keeps its name but not its times. A static
    /// field whose initial value differs in the function's process, for example because it is read from the
    /// environment, fails the call.
    /// </remarks>
    /// <returns>The future of its result.</returns>
    public Future<TResult> Call<TResult>(Func<TResult> function) => new(AddCall(function));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    public Future<TResult> Call<TResult>(Func<Task<TResult>> function) => new(AddCall(function));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    public Future<TResult> Call<T, TResult>(Func<T, TResult> function, T argument) =>
        new(AddCall(function, argument));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    public Future<TResult> Call<T, TResult>(Func<T, Task<TResult>> function, T argument) =>
        new(AddCall(function, argument));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T, TResult>(Func<T, TResult> function, Future<T> argument) =>
        new(AddCall(function, argument));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T, TResult>(Func<T, Task<TResult>> function, Future<T> argument) =>
        new(AddCall(function, argument));

    /// <summary>Adds an activity that calls a function with the values of some futures.</summary>
    /// <returns>The future of its result.</returns>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T, TResult>(Func<T[], TResult> function, IEnumerable<Future<T>> arguments) =>
        new(AddCall(function, new FutureList([.. arguments])));

    /// <inheritdoc cref="Call{T, TResult}(Func{T[], TResult}, IEnumerable{Future{T}})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T, TResult>(Func<T[], Task<TResult>> function, IEnumerable<Future<T>> arguments) =>
        new(AddCall(function, new FutureList([.. arguments])));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    public Future<TResult> Call<T1, T2, TResult>(Func<T1, T2, TResult> function, T1 first, T2 second) =>
        new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T1, T2, TResult>(Func<T1, T2, TResult> function, Future<T1> first, T2 second) =>
        new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T1, T2, TResult>(Func<T1, T2, TResult> function, T1 first, Future<T2> second) =>
        new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(2)]
    public Future<TResult> Call<T1, T2, TResult>(Func<T1, T2, TResult> function, Future<T1> first, Future<T2> second) =>
        new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    public Future<TResult> Call<T1, T2, TResult>(
        Func<T1, T2, Task<TResult>> function, T1 first, T2 second) => new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T1, T2, TResult>(
        Func<T1, T2, Task<TResult>> function, Future<T1> first, T2 second) => new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<T1, T2, TResult>(
        Func<T1, T2, Task<TResult>> function, T1 first, Future<T2> second) => new(AddCall(function, first, second));

    /// <inheritdoc cref="Call{TResult}(Func{TResult})"/>
    [OverloadResolutionPriority(2)]
    public Future<TResult> Call<T1, T2, TResult>(
        Func<T1, T2, Task<TResult>> function, Future<T1> first, Future<T2> second) =>
            new(AddCall(function, first, second));

    /// <summary>Calls a function for each item, in parallel.</summary>
    /// <remarks>
    /// Each call is named by its item's <c>Name</c> or <c>Id</c>, by its values, or else by its position. To save a
    /// file of each call, put a <c>Result</c> with a path of its own into each item. The items of a future cannot hold
    /// one, so such a map captures an <c>Out</c>. In a script, the map's future is a folder with a subfolder for each
    /// activity, whose <c>value.json</c> is a list.
    /// </remarks>
    /// <returns>The future of the results, in the order of the items.</returns>
    public Future<TResult[]> Map<T, TResult>(IEnumerable<T> items, Func<T, TResult> function) =>
        new(AddOver(CallMode.Map, function, items));

    /// <inheritdoc cref="Map{T, TResult}(IEnumerable{T}, Func{T, TResult})"/>
    public Future<TResult[]> Map<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> function) =>
        new(AddOver(CallMode.Map, function, items));

    /// <summary>Calls a function for each item of a list that another function will return, in parallel.</summary>
    /// <returns>The future of the results, in the order of the items.</returns>
    public Future<TResult[]> Map<T, TResult>(IFuture<IEnumerable<T>> items, Func<T, TResult> function) =>
        new(AddOver(CallMode.Map, function, items.Untyped));

    /// <inheritdoc cref="Map{T, TResult}(IFuture{IEnumerable{T}}, Func{T, TResult})"/>
    public Future<TResult[]> Map<T, TResult>(IFuture<IEnumerable<T>> items, Func<T, Task<TResult>> function) =>
        new(AddOver(CallMode.Map, function, items.Untyped));

    /// <summary>Calls a function for the value of each future, as soon as that is ready.</summary>
    /// <remarks>A function that can take the future itself gets that.</remarks>
    /// <returns>The future of the results, in the order of the items.</returns>
    [OverloadResolutionPriority(-1)]
    public Future<TResult[]> Map<T, TResult>(IEnumerable<Future<T>> items, Func<T, TResult> function) =>
        new(AddOver(CallMode.Map, function, items));

    /// <inheritdoc cref="Map{T, TResult}(IEnumerable{Future{T}}, Func{T, TResult})"/>
    [OverloadResolutionPriority(-1)]
    public Future<TResult[]> Map<T, TResult>(IEnumerable<Future<T>> items, Func<T, Task<TResult>> function) =>
        new(AddOver(CallMode.Map, function, items));

    /// <summary>Combines one or more items into one value, in a tree of activities.</summary>
    /// <param name="items">The items, whose order is kept.</param>
    /// <param name="combine">An associative function, such as a sum.</param>
    public Future<T> Reduce<T>(IFuture<IEnumerable<T>> items, Func<T, T, T> combine) =>
        new(AddOver(CallMode.Reduce, combine, items.Untyped));

    /// <inheritdoc cref="Reduce{T}(IFuture{IEnumerable{T}}, Func{T, T, T})"/>
    public Future<T> Reduce<T>(IEnumerable<Future<T>> items, Func<T, T, T> combine) =>
        new(AddOver(CallMode.Reduce, combine, items));

    private Activity AddCall<TFunction>(TFunction function, params object?[] arguments)
        where TFunction : Delegate =>
        AddDraft(new CallDraft(_campaign, CallMode.Call, function, typeof(TFunction)).WithArguments(arguments));

    private Activity AddOver<TFunction>(CallMode mode, TFunction function, object items)
        where TFunction : Delegate =>
        AddDraft(new CallDraft(_campaign, mode, function, typeof(TFunction)).WithItems(items));

    private Activity AddDraft(CallDraft call) => Add(name => _campaign.AddCall(name, call));
}
