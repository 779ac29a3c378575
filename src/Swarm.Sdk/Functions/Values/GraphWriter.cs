using System.Collections;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Writes one value as JSON (docs/design/programs.md). It stays plain for as long as it can: an object that occurs
/// again is repeated, and listed as an alias. Members whose names start with <c>$</c> say all the rest.
/// </summary>
internal sealed class GraphWriter(Utf8JsonWriter json, ValueSink sink, AliasFinder objects, WrittenValue whole)
{
    private const int MaxInlineLength = 4096;
    private const int RowDepth = 32;
    private const int MaxStructDepth = 900;

    // Repeats within repeats grow exponentially. A repeat may exceed the number of different objects by this many.
    private const int SpareRepeats = 1000;

    private List<(object Value, Shape Declared)>? _rows;
    private int _maxDepth = ValueContracts.MaxDepth;
    private int? _repeatStart;
    private bool _isInAlias;

    internal void Write(object? value)
    {
        Write(value, Shape.Of(whole.Type), null, 0, isFixed: false);
        whole.IsComplete = true;
    }

    // The positions in these are those of an alias's path.
    private static bool HasPositions(Shape shape) => shape.Kind == ShapeKind.Object
        ? !shape.HasStandIn && !shape.Type.IsAssignableTo(typeof(IEnumerable))
        : shape.Type.IsSZArray || shape.Recipe!.IsList || shape.Type.Name == "Dictionary`2";

    private static bool HasNames(Recipe recipe, IEnumerable? pairs) => recipe.Key is not null
        && Source.Cast(pairs).All(pair => Scalar.IsName(recipe.Item.Fields[0].Get(pair)!));

    private void Write(object? value, Shape declared, Place? parent, int position, bool isFixed)
    {
        declared = declared.Kind == ShapeKind.Nullable ? declared.Usual : declared;
        if (value is null)
        {
            json.WriteNullValue();
        }
        else if (declared.IsLeaf)
        {
            WriteLeaf(value, declared);
        }
        else if (declared.Type != typeof(object) || !Scalar.TryWriteUntyped(json, value))
        {
            WritePart(value, declared, new(whole, parent, position, isFixed) { Shape = declared.ActualOf(value) });
        }
    }

    private void WriteLeaf(object value, Shape shape)
    {
        switch (shape.Kind)
        {
            case ShapeKind.Scalar:
                whole.IsGraph |= !shape.Scalar!.Write(json, value);
                break;
            case ShapeKind.Future:
                sink.AddFuture((Future)value).WriteTo(json);
                break;
            case ShapeKind.Function:
                sink.AddFunction((Delegate)value).WriteTo(json);
                break;
            default:
                json.WriteStringValue(sink.MayAttach(whole.Type) ? sink.AddFile(value) : throw new UnsendableException(
                    $"it holds a file, but its type {whole.Type.Name} declares none", "declare the type that it has"));
                break;
        }
    }

    private void WritePart(object value, Shape declared, Place place)
    {
        if (place.Shape.Kind == ShapeKind.Refused)
        {
            throw Refusals.Of(place.Shape, place.Outwards().Select(one => one.Shape));
        }

        if (declared.Type.IsValueType || place.Shape.IsLeaf)
        {
            WriteContent(value, declared, place);
            return;
        }

        // A collection that has arrived as another one, behind an interface, cannot stand for itself.
        Place? first = objects.Find(value) is { } seen && seen.Shape.Type.IsAssignableTo(declared.Type)
            && (seen.Shape == place.Shape || seen.Shape == Shape.Of(value.GetType()).Public) ? seen : null;
        if (first is not null && !MayRepeat(first, place))
        {
            WriteReference(first, declared);
        }
        else if (json.CurrentDepth >= _maxDepth)
        {
            WriteRow(value, declared);
        }
        else
        {
            WriteObject(value, declared, place, first);
        }
    }

    private bool MayRepeat(Place first, Place later) => !whole.IsGraph && !first.Value.IsGraph && !first.IsOpen
        && objects.Written - (_repeatStart ?? objects.Written) <= objects.Distinct + SpareRepeats
        && (_isInAlias || !later.Shape.HasIdentity
            || (!first.IsFixed && !later.IsFixed && (first.Value == whole || first.Value.IsComplete)
                && sink.MayAlias(whole.Type) && sink.MayAlias(first.Value.Type)));

    private void WriteReference(Place first, Shape declared)
    {
        // A function within a value is made while that value is being read.
        if (first.Value != whole && first is { IsOpen: true, Shape.IsCreatedFirst: false })
        {
            throw new UnsendableException("a function captures the collection that holds it", "hold it in a List");
        }

        Begin(declared, isNew: true);
        json.WriteString("$ref"u8, $"^{objects.Written - first.Ordinal}");
        End(declared, isNew: true);
    }

    // What is nested too deep for a stack goes into a table, whose rows start at the top again.
    private void WriteRow(object value, Shape declared)
    {
        Begin(declared, isNew: true);
        if (_rows is not null)
        {
            json.WriteNumber("$row"u8, _rows.Count);
            _rows.Add((value, declared));
        }
        else
        {
            json.WriteStartArray("$rows"u8);
            (_rows, _maxDepth) = ([(value, declared)], json.CurrentDepth + RowDepth);
            for (int i = 0; i < _rows.Count; i++)
            {
                Write(_rows[i].Value, _rows[i].Declared, null, 0, isFixed: true);
            }

            (_rows, _maxDepth) = (null, ValueContracts.MaxDepth);
            json.WriteEndArray();
        }

        End(declared, isNew: true);
    }

    private void WriteObject(object value, Shape declared, Place place, Place? first)
    {
        (int? repeatStart, bool isInAlias) = (_repeatStart, _isInAlias);
        (place.Ordinal, place.IsOpen) = (objects.Written++, true);
        if (first is not null)
        {
            _repeatStart ??= place.Ordinal;
            if (!_isInAlias && place.Shape.HasIdentity)
            {
                whole.AddAlias(place, first);
                _isInAlias = true;
            }
        }
        else if (!_isInAlias && value is not Array { LongLength: 0, Rank: 1 })
        {
            // Empty vectors are left out, because the compiler makes every [] the same object.
            objects.Add(value, place);
        }

        WriteContent(value, declared, place);
        (_repeatStart, _isInAlias, place.IsOpen) = (repeatStart, isInAlias, false);
    }

    private void WriteContent(object value, Shape declared, Place place)
    {
        (Shape shape, Recipe? recipe) = (place.Shape, place.Shape.Recipe);
        if (json.CurrentDepth > MaxStructDepth)
        {
            throw new UnsendableException("its structs are nested too deep", "use classes");
        }

        bool isTyped = shape != declared.Usual;
        bool hasDimensions = shape.Type.IsArray && (!shape.Type.IsSZArray || IsLarge((Array)value, shape));
        object? comparer = recipe?.ComparerOf(value);
        IEnumerable? items = recipe is null ? null : Recipe.ItemsOf(value);
        bool hasNames = recipe is not null && HasNames(recipe, items);
        bool isPlain = !isTyped && comparer is null && (hasNames || recipe?.Key is null);
        if (isPlain && shape.Kind == ShapeKind.File)
        {
            WriteLeaf(value, shape);
            return;
        }

        if (isPlain && shape.Kind == ShapeKind.Collection && !hasDimensions)
        {
            WriteItems(items, hasNames, place);
            return;
        }

        string? constant = sink.IsRead ? shape.Constants.Find(value) : null;
        bool isNew = constant is not null || (isTyped ? !declared.NamesSimply(shape) : !isPlain);
        Begin(declared, isNew);
        if (isTyped)
        {
            json.WriteString("$type"u8, isNew ? sink.AddType(shape.Type) : shape.Type.FullName);
        }

        if (constant is not null)
        {
            json.WriteString("$static"u8, constant);
        }

        WriteFields(value, place);
        if (comparer is not null)
        {
            json.WritePropertyName("$comparer"u8);
            Write(comparer, recipe!.Comparer!, place, 0, isFixed: true);
        }

        if (hasDimensions)
        {
            WriteArray((Array)value, place);
        }
        else if (recipe is not null)
        {
            json.WritePropertyName("$items"u8);
            WriteItems(items, hasNames, place);
        }
        else if (shape.Kind != ShapeKind.Object)
        {
            json.WritePropertyName("$value"u8);
            WriteLeaf(value, shape);
        }

        End(declared, isNew);
    }

    private void WriteFields(object value, Place place)
    {
        Field[] fields = place.Shape.Fields;
        object holder = place.Shape.TakeApart(value);
        bool isFixed = fields.Length == 0 || place.IsFixed || !HasPositions(place.Shape);
        for (int i = 0; i < fields.Length; i++)
        {
            json.WritePropertyName(fields[i].Utf8Name);
            Write(fields[i].Get(holder), fields[i].Shape, place, i, isFixed);
        }
    }

    private void WriteItems(IEnumerable? items, bool hasNames, Place place)
    {
        (Recipe recipe, int position) = (place.Shape.Recipe!, 0);
        bool isFixed = place.IsFixed || !HasPositions(place.Shape);
        if (items is null)
        {
            json.WriteNullValue();
        }
        else if (hasNames)
        {
            (Field key, Field value) = (recipe.Item.Fields[0], recipe.Item.Fields[1]);
            json.WriteStartObject();
            foreach (object pair in items)
            {
                recipe.Key!.WriteName(json, key.Get(pair)!);
                Write(value.Get(pair), value.Shape, place, position++, isFixed);
            }

            json.WriteEndObject();
        }
        else
        {
            json.WriteStartArray();
            foreach (object? item in items)
            {
                Write(item, recipe.Item, place, position++, isFixed || recipe.Comparer is not null);
            }

            json.WriteEndArray();
        }
    }

    private bool IsLarge(Array array, Shape shape) =>
        array.LongLength > MaxInlineLength && NpyFile.Handles(shape.Type) && sink.MayAttach(whole.Type);

    private void WriteArray(Array array, Place place)
    {
        json.WriteStartArray("shape"u8);
        for (int dimension = 0; dimension < array.Rank; dimension++)
        {
            json.WriteNumberValue(array.GetLowerBound(dimension) == 0 ? array.GetLength(dimension)
                : throw new UnsendableException("an array does not start at index 0", "use one that does"));
        }

        json.WriteEndArray();
        if (IsLarge(array, place.Shape))
        {
            json.WriteString("npy"u8, sink.AddArray(array));
        }
        else
        {
            json.WritePropertyName("values"u8);
            WriteItems(array, hasNames: false, place);
        }
    }

    // The brackets also make release 0.4.0 fail, which would skip the members that it does not know.
    private void Begin(Shape declared, bool isNew)
    {
        whole.IsGraph |= isNew;
        if (isNew && declared.NeedsBrackets)
        {
            json.WriteStartArray();
        }

        json.WriteStartObject();
    }

    private void End(Shape declared, bool isNew)
    {
        json.WriteEndObject();
        if (isNew && declared.NeedsBrackets)
        {
            json.WriteEndArray();
        }
    }
}
