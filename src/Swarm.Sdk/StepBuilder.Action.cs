using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Graph;

namespace Swarm.Sdk;

// The steps that call C# functions without a result. They rank like those with one.
public sealed partial class StepBuilder
{
    /// <summary>Adds an activity that calls a function without a result, such as one that writes a file.</summary>
    public Activity Call(Action function) => AddCall(function);

    /// <inheritdoc cref="Call(Action)"/>
    public Activity Call(Func<Task> function) => AddCall(function);

    /// <inheritdoc cref="Call(Action)"/>
    public Activity Call<T>(Action<T> function, T argument) => AddCall(function, argument);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T>(Action<T> function, Future<T> argument) => AddCall(function, argument);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T>(Action<T[]> function, IEnumerable<Future<T>> arguments) =>
        AddCall(function, new FutureList([.. arguments]));

    /// <inheritdoc cref="Call(Action)"/>
    public Activity Call<T1, T2>(Action<T1, T2> function, T1 first, T2 second) => AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T1, T2>(Action<T1, T2> function, Future<T1> first, T2 second) =>
        AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T1, T2>(Action<T1, T2> function, T1 first, Future<T2> second) =>
        AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(2)]
    public Activity Call<T1, T2>(Action<T1, T2> function, Future<T1> first, Future<T2> second) =>
        AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    public Activity Call<T>(Func<T, Task> function, T argument) => AddCall(function, argument);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T>(Func<T, Task> function, Future<T> argument) => AddCall(function, argument);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T>(Func<T[], Task> function, IEnumerable<Future<T>> arguments) =>
        AddCall(function, new FutureList([.. arguments]));

    /// <inheritdoc cref="Call(Action)"/>
    public Activity Call<T1, T2>(Func<T1, T2, Task> function, T1 first, T2 second) => AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T1, T2>(Func<T1, T2, Task> function, Future<T1> first, T2 second) =>
        AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(1)]
    public Activity Call<T1, T2>(Func<T1, T2, Task> function, T1 first, Future<T2> second) =>
        AddCall(function, first, second);

    /// <inheritdoc cref="Call(Action)"/>
    [OverloadResolutionPriority(2)]
    public Activity Call<T1, T2>(Func<T1, T2, Task> function, Future<T1> first, Future<T2> second) =>
        AddCall(function, first, second);

    /// <summary>Calls a function without a result for each item, in parallel.</summary>
    /// <returns>An activity that completes after all calls. Its settings apply to each call.</returns>
    public Activity Map<T>(IEnumerable<T> items, Action<T> function) => AddOver(CallMode.Map, function, items);

    /// <inheritdoc cref="Map{T}(IEnumerable{T}, Action{T})"/>
    public Activity Map<T>(IEnumerable<T> items, Func<T, Task> function) => AddOver(CallMode.Map, function, items);

    /// <inheritdoc cref="Map{T}(IEnumerable{T}, Action{T})"/>
    public Activity Map<T>(IFuture<IEnumerable<T>> items, Action<T> function) =>
        AddOver(CallMode.Map, function, items.Untyped);

    /// <inheritdoc cref="Map{T}(IEnumerable{T}, Action{T})"/>
    public Activity Map<T>(IFuture<IEnumerable<T>> items, Func<T, Task> function) =>
        AddOver(CallMode.Map, function, items.Untyped);

    /// <inheritdoc cref="Map{T}(IEnumerable{T}, Action{T})"/>
    [OverloadResolutionPriority(-1)]
    public Activity Map<T>(IEnumerable<Future<T>> items, Action<T> function) =>
        AddOver(CallMode.Map, function, items);

    /// <inheritdoc cref="Map{T}(IEnumerable{T}, Action{T})"/>
    [OverloadResolutionPriority(-1)]
    public Activity Map<T>(IEnumerable<Future<T>> items, Func<T, Task> function) =>
        AddOver(CallMode.Map, function, items);
}
